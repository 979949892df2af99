gossamer_layer(sim_health
  SOURCES
    common/enumeration.cc common/enumeration.h
    common/node_traits.h
    common/options.h
    observe/copies.cc observe/copies.h
    observe/managed_service.cc observe/managed_service.h
    observe/node_files.cc observe/node_files.h
    observe/observed_cluster.cc observe/observed_cluster.h
    observe/read_traits.cc observe/read_traits.h
    remedy/claims.cc remedy/claims.h
    remedy/cli_command.cc remedy/cli_command.h
    remedy/preconditions.cc remedy/preconditions.h
    remedy/procedures.cc remedy/procedures.h
    remedy/remedy.cc remedy/remedy.h
    remedy/slot_drain.cc remedy/slot_drain.h
    copies.cc
    diagnosis.cc diagnosis.h
    members.cc
    problem.h
    promotion.cc promotion.h
    replicas.cc
    reported_state.cc
    resources.cc
    settings.cc
    slot_owners.cc
    sync_shards.cc
    views.cc
  DEPS gossamer::sim_inventory absl::statusor
  PRIVATE_DEPS gossamer::sim_text absl::strings)
gossamer_cold(gossamer_sim_health)
