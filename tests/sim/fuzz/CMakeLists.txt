# Under sanitizers the stored digests stand for the fuzzed runs with clients.
set(cases "*")
if(GOSSAMER_SANITIZE)
  set(cases "-ClientsFuzzTest.ReplicatedOrPersistedWritesAreKept")
endif()
gossamer_test(sim_fuzz_test
  ARGS "--gtest_filter=${cases}"
  SOURCES clients_test.cc draw_scenario_test.cc procedures_test.cc shrink_test.cc symptom_test.cc
  DEPS gossamer::sim_fuzz gossamer::sim_scenario
  LABELS unit)
