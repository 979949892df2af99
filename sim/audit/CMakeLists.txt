gossamer_layer(sim_audit
  SOURCES
    audit.cc
    audit.h
    cases.cc
    cases.h
    cluster_facts.h
    durability.cc
    durability.h
    harm.cc
    harm.h
    node_timeout.cc
    node_timeout.h
    options.h
    placement.cc
    placement.h
    rearrange.cc
    rearrange.h
    trials.cc
    trials.h
    variant.cc
    variant.h
  DEPS gossamer::sim_measure gossamer::sim_scenario absl::statusor
  PRIVATE_DEPS absl::strings)
gossamer_cold(gossamer_sim_audit)
