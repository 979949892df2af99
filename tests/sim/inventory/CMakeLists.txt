gossamer_test(sim_inventory_test
  SOURCES cluster_description_test.cc kubernetes_test.cc new_scenario_test.cc saved_output_test.cc
  DEPS gossamer::sim_inventory
  DATA)
