if(NOT TARGET gossamer-sim)
  return()
endif()

gossamer_test(real_cluster_test
  SOURCES
    agreement_test.cc
    check_scenario_test.cc
    comparison_test.cc
    known_bugs_test.cc
    log_line_test.cc
    machine_test.cc
    node_files_test.cc
    observation_test.cc real_backend_test.cc
    process_test.cc
    program_test.cc
  DEPS gossamer_real_cluster)
