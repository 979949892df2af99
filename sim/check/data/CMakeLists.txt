gossamer_layer(sim_judge
  SOURCES
    application_fates.cc application_fates.h
    application_writes.h
    copy_tracker.cc copy_tracker.h
    data_judge.cc data_judge.h
    emptied_shards.cc emptied_shards.h
    evictions.cc evictions.h
    fault_model.cc fault_model.h
    guarantees.cc guarantees.h
    hazard_log.cc hazard_log.h
    in_sync_copies.cc in_sync_copies.h
    key_changes.cc key_changes.h
    list_versions.cc list_versions.h
    loss_policy.h
    loss_rules.cc loss_rules.h
    loss_windows.cc loss_windows.h
    observation.h
    operation_checks.cc operation_checks.h
    outage_rules.cc outage_rules.h
    passwords.cc passwords.h
    reached_limits.cc reached_limits.h
    replica_checks.cc replica_checks.h
    run_log.cc run_log.h
    settings_log.cc settings_log.h
    strict_order.cc strict_order.h
    wait_counts.cc wait_counts.h
  DEPS gossamer::sim_verdict gossamer::sim_clients gossamer::sim_scenario
  PRIVATE_DEPS absl::strings)
gossamer_cold(gossamer_sim_judge)
