if(NOT TARGET gossamer-sim)
  return()
endif()

# Under sanitizers no campaign is run twice for a comparison.
set(cases "*")
if(GOSSAMER_SANITIZE)
  set(cases "-FuzzCliTest.TheNumberOfJobsChangesNothing:ShardCliTest.ShardsOfACampaignGiveTheReportOfOneMachine")
endif()
gossamer_test(gossamer_sim_cli_test
  SHARDS 3
  ARGS "--gtest_filter=${cases}"
  SOURCES cli_fixture.h cli_test.cc fuzz_cli_test.cc language_cli_test.cc new_cli_test.cc real_cli_test.cc series_cli_test.cc
    shard_cli_test.cc study_cli_test.cc
  DEPS gossamer::base nlohmann_json::nlohmann_json
  LABELS unit
  TIMEOUT 120
  DATA)
target_compile_definitions(gossamer_sim_cli_test
  PRIVATE "GOSSAMER_SIM_PROGRAM=\"$<TARGET_FILE:gossamer-sim>\"")
add_dependencies(gossamer_sim_cli_test gossamer-sim)

gossamer_add_ctest(gossamer_sim_schema_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/schema_test.py" $<TARGET_FILE:gossamer-sim>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS unit)

gossamer_add_ctest(gossamer_sim_workflows_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/workflows_test.py" $<TARGET_FILE:gossamer-sim>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS unit)

gossamer_add_ctest(gossamer_sim_terminal_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/terminal_test.py" $<TARGET_FILE:gossamer-sim>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools)

gossamer_add_ctest(gossamer_sim_live_input_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/live_input_test.py" $<TARGET_FILE:gossamer-sim>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools)

gossamer_add_ctest(gossamer_sim_audit_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/audit_test.py" $<TARGET_FILE:gossamer-sim>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools)

# What other programs read, read by them.
gossamer_add_ctest(gossamer_sim_formats_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/formats_test.py" $<TARGET_FILE:gossamer-sim>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools)

# gossamer_campaign(<name> <seeds> <seeds under sanitizers> <option>...): a short campaign with fixed seeds. What it finds is a bug
# of the core, the simulator or a checker.
function(gossamer_campaign name seeds sanitized_seeds)
  if(GOSSAMER_SANITIZE)
    set(seeds ${sanitized_seeds})
  endif()
  gossamer_add_ctest(fuzz_campaign_${name}
    COMMAND gossamer-sim fuzz --quiet --seeds 1..${seeds} ${ARGN} --jobs 2 --findings "${CMAKE_CURRENT_BINARY_DIR}/findings"
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS scenario large)
  set_tests_properties(fuzz_campaign_${name} PROPERTIES PROCESSORS 2)
endfunction()

gossamer_campaign(promised 768 64 --nodes 3..10)
gossamer_campaign(beyond 512 32 --nodes 3..10 --beyond)
gossamer_campaign(data 64 8 --data)
gossamer_campaign(errors 32 4 --data --errors)
gossamer_campaign(sync 128 4 --sync)

gossamer_test(transports_test
  SOURCES transports_test.cc
  DEPS gossamer_sim_tool
  LABELS determinism)

# Under sanitizers the storm stands for all scenarios.
set(cases "*")
if(GOSSAMER_SANITIZE)
  set(cases "*Storm:ThreadCrewTest.*")
endif()
gossamer_test(threads_test
  SOURCES threads_test.cc
  DEPS gossamer_sim_tool gossamer::sim_fuzz gossamer::sim_record nlohmann_json::nlohmann_json
  LABELS determinism
  ARGS "--gtest_filter=${cases}"
  DATA)

gossamer_test(death_modes_test
  SOURCES death_modes_test.cc
  DEPS gossamer_sim_tool
  LABELS scenario
  TIMEOUT 120
  DATA)

# gossamer_digests(<name> <option>... [SLOW]): checks the stored digests that the options select.
function(gossamer_digests name)
  cmake_parse_arguments(PARSE_ARGV 1 arg SLOW "" "")
  set(slow "")
  if(arg_SLOW)
    set(slow slow TIMEOUT 7200)
  endif()
  gossamer_add_ctest(digests_${name}
    COMMAND gossamer-sim digests --quiet --check scenarios/digests.txt ${arg_UNPARSED_ARGUMENTS}
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS determinism ${slow})
endfunction()

if(GOSSAMER_SANITIZE)
  # This transport runs the most code.
  gossamer_digests(wire --transport wire --min-nodes 7 --max-nodes 12 --max-seed 1 --jobs 2)
  # These take too long for the short suite in CI.
  gossamer_digests(wire_smallest --transport wire --max-nodes 6 --max-seed 1 --jobs 2)
  return()
endif()

# Each stored digest of up to 300 nodes is checked once: seed 1 by the tests scenario/*, the others here. Encoding the messages of
# more than 40 nodes takes minutes.
gossamer_digests(wire --transport wire --max-nodes 40 --min-seed 2 --max-seed 2)
gossamer_digests(shadow --transport shadow --max-nodes 40 --min-seed 3)
gossamer_digests(typed --min-nodes 41 --max-nodes 300 --min-seed 2)

gossamer_digests(other_environment --max-nodes 40 --jobs 2 SLOW)
set_property(TEST digests_wire digests_other_environment APPEND PROPERTY ENVIRONMENT
  LC_ALL=tr_TR.UTF-8 LANG=C TZ=Asia/Kathmandu HOME=/nonexistent USER=nobody COLUMNS=33
  MALLOC_PERTURB_=165 MALLOC_ARENA_MAX=1 GOSSAMER_SEED=7)

gossamer_digests(storms_typed --min-nodes 301 SLOW)
foreach(transport wire shadow)
  gossamer_digests(storms_${transport} --transport ${transport} SLOW)
endforeach()
foreach(threads 2 3 8)
  gossamer_digests(on_${threads}_threads --threads ${threads} SLOW)
endforeach()
