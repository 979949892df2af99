gossamer_test(sweep_test
  SOURCES sweep_test.cc
  DEPS gossamer::sim_sweep gossamer_os
  LABELS unit)

gossamer_test(sweep_results_test
  SHARDS 4
  SOURCES baseline_test.cc compare_test.cc definitions_test.cc gate_test.cc plot_test.cc results_test.cc
  DEPS gossamer::sim_sweep
  LABELS unit
  DATA)
