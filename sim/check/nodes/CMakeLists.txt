gossamer_layer(sim_history
  SOURCES
    data_checks.cc data_checks.h
    data_tracker.cc data_tracker.h
    disk_history.cc disk_history.h
    file_checks.cc file_checks.h
    history_checks.cc history_checks.h
    key_order.cc key_order.h
    order_search.cc order_search.h
    record_history.cc record_history.h
    reply_order.cc reply_order.h
    scan_check.h
    serverless_host.h
    shard_prospects.cc shard_prospects.h
    specification.cc specification.h
    step_replay.cc step_replay.h
    steps.cc steps.h
    sync_checks.cc sync_checks.h
    trial_load.cc trial_load.h
    write_stalls.cc write_stalls.h
  DEPS gossamer::sim_judge gossamer::sim_clients gossamer::sim_node gossamer::sim_scenario gossamer::commands
  PRIVATE_DEPS absl::strings absl::str_format)
