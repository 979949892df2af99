gossamer_test(sim_measure_test
  SOURCES
    failover_timeline_test.cc
    load_sampler_test.cc
    processor_load_test.cc
    seeds_summary_test.cc
    slot_counts_test.cc
    slot_service_test.cc
    stages_test.cc
    statistics_test.cc
    verdict_test.cc
    view_sampler_test.cc
  DEPS gossamer::sim_report nlohmann_json::nlohmann_json)
gossamer_test(sim_outcome_test
  SOURCES brief_test.cc end_state_probe.cc end_state_probe.h outcome_property_test.cc outcome_test.cc run_text.h
    run_values_test.cc
  DEPS gossamer::sim_fuzz gossamer::sim_report nlohmann_json::nlohmann_json)
gossamer_test(sim_harm_test
  SHARDS 4
  SOURCES default_limits_test.cc harm_test.cc healthy_scenarios_test.cc run_text.h
  DEPS gossamer::sim_report nlohmann_json::nlohmann_json)
gossamer_test(sim_operations_test
  SOURCES broken_links_test.cc data_size_test.cc finished_run.h hosts_test.cc pods_test.cc scaling_test.cc
  DEPS gossamer::sim_report nlohmann_json::nlohmann_json)
