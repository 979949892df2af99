# Under sanitizers the crashes of one fsync policy stand for all.
set(cases "*")
if(GOSSAMER_SANITIZE)
  set(cases "-Policies/AppendOnlyCrashTest.*/0:Policies/AppendOnlyCrashTest.*/2")
endif()
gossamer_test(sim_clients_test
  SOURCES append_only_crash_test.cc append_only_world_test.cc
    client_behaviour_test.cc restart_world_test.cc ../../core/commands/command_rig.cc
  DEPS gossamer::sim_check
  LABELS unit
  ARGS "--gtest_filter=${cases}"
  TIMEOUT 300)
