gossamer_test(sim_check_test
  SOURCES
    checker_bench.h
    checkers_test.cc
    convergence_test.cc
    fake_cluster.h
    liveness_test.cc
    promise_checkers_test.cc
    rare_paths_test.cc
    sabotage_test.cc
    unserved_cause_test.cc
  DEPS gossamer::sim_check gossamer::sim_scenario
  LABELS unit)
