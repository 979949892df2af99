gossamer_test(sim_history_test
  SOURCES durability_test.cc durable_order_test.cc exemptions_test.cc final_read_test.cc loss_rules_test.cc
    history_checks_test.cc key_order_test.cc operators_test.cc procedures_test.cc traffic_fixture.h
    fault_model_test.cc file_damage_test.cc story.h
    reply_order_test.cc trial_load_test.cc
  DEPS gossamer::sim_check gossamer::sim_model gossamer::sim_history gossamer::sim_report
  LABELS unit)
