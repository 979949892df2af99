set(cases "*")
if(GOSSAMER_SANITIZE)
  # The search for planted bugs takes minutes there, and runs no other code.
  set(cases "-*FindsEachMissingSafeguard")
endif()
gossamer_test(sync_test
  SHARDS 6
  ARGS "--gtest_filter=${cases}"
  SOURCES committee_test.cc eligibility_test.cc leader_test.cc log_tail_test.cc mode_switch_test.cc participant_fixture.h
    participant_test.cc random_shard.cc random_shard.h random_shard_test.cc restart_test.cc text_test.cc
  DEPS gossamer::sync)
# It is the inner loop of some thousand runs.
set_source_files_properties(random_shard.cc PROPERTIES COMPILE_OPTIONS -O2 SKIP_PRECOMPILE_HEADERS ON)
