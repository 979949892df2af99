gossamer_test(sim_verdict_test
  SOURCES evaluate_test.cc verdict_test.cc
  DEPS gossamer::sim_verdict
  LABELS unit)
