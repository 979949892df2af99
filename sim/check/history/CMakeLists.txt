# A library of its own: the model runs these checks, while the rest of sim/check observes the model.
gossamer_layer(sim_history
  SOURCES
    data_tracker.cc data_tracker.h
    disk_history.cc disk_history.h
    file_checks.cc file_checks.h
    final_data.cc final_data.h
    hazard_log.cc hazard_log.h
    history_checks.cc history_checks.h
    history_judge.cc history_judge.h
    key_order.cc key_order.h
    loss_policy.h
    permitted_losses.cc
    serverless_host.h
    shard_prospects.cc shard_prospects.h
    specification.cc specification.h
    verdicts.h
    write_audit.cc write_audit.h
    write_checks.cc write_checks.h
    write_stalls.cc write_stalls.h
  HEADERS permitted_losses.h
  DEPS gossamer::sim_clients gossamer::sim_node gossamer::sim_scenario gossamer::commands
  PRIVATE_DEPS absl::strings absl::str_format)
