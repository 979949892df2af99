gossamer_test(sim_history_test
  SOURCES durability_test.cc durable_order_test.cc every_byte_test.cc file_damage_test.cc history_checks_test.cc key_order_test.cc
    operators_test.cc reply_order_test.cc traffic_fixture.h trial_load_test.cc
  DEPS gossamer::sim_check
  LABELS unit)
