gossamer_layer(sim_measure
  SOURCES
    cluster_history.cc
    downtime.cc
    downtime.h  # internal, and not installed
    event_counter.cc
    failover_timeline.cc
    incident_times.cc
    interruptions.cc
    interruptions.h  # internal, and not installed
    load_sampler.cc
    missed_failovers.cc
    missed_failovers.h  # internal, and not installed
    needless_failovers.cc
    common/outage_log.cc
    outcome.cc
    outcome_text.cc
    terms.h
    phase_facts.cc
    phases.cc
    processor_load.cc
    rolling_restart.cc
    run_recorder.cc
    run_report.cc
    seeds_summary.cc
    settled.cc
    settled.h  # internal, and not installed
    slot_service.cc
    stages.cc
    common/statistics.cc
    sync_counter.cc
    view_sampler.cc
  HEADERS
    cluster_history.h
    event_counter.h
    failover_timeline.h
    load_sampler.h
    needless_failovers.h
    common/outage_log.h
    outcome.h
    outcome_text.h
    phase_facts.h
    phases.h
    processor_load.h
    rolling_restart.h
    run_recorder.h
    run_report.h
    common/sample_series.h
    seeds_summary.h
    common/slot_counts.h
    slot_service.h
    stages.h
    common/statistics.h
    sync_counter.h
    view_sampler.h
  DEPS gossamer::sim_app gossamer::sim_check gossamer::sim_model gossamer::sim_scenario absl::flat_hash_map
  PRIVATE_DEPS gossamer::sim_text absl::strings absl::str_format)
