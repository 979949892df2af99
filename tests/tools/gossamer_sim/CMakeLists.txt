if(NOT TARGET gossamer-sim)
  return()
endif()

# Under sanitizers no campaign is run twice for a comparison.
set(cases "*")
if(GOSSAMER_SANITIZE)
  set(cases "-FuzzCliTest.TheNumberOfJobsChangesNothing:ShardCliTest.ShardsOfACampaignGiveTheReportOfOneMachine")
endif()
gossamer_test(gossamer_sim_cli_test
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

# A short campaign with fixed seeds. What it finds is a bug of the core, the simulator or a checker.
foreach(mode promised beyond sync)
  set(wishes --seeds 1..2048 --nodes 3..10)
  if(mode STREQUAL beyond)
    set(wishes --seeds 1..1024 --nodes 3..10 --beyond)
  elseif(mode STREQUAL sync)
    set(wishes --seeds 1..128 --sync)
  endif()
  gossamer_add_ctest(fuzz_campaign_${mode}
    COMMAND gossamer-sim fuzz --quiet ${wishes} --jobs 2 --findings "${CMAKE_CURRENT_BINARY_DIR}/findings"
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS scenario large TIMEOUT 300)
  set_tests_properties(fuzz_campaign_${mode} PROPERTIES PROCESSORS 2)
endforeach()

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
  DEPS gossamer_sim_tool nlohmann_json::nlohmann_json
  LABELS determinism
  ARGS "--gtest_filter=${cases}"
  DATA)

gossamer_test(death_modes_test
  SOURCES death_modes_test.cc
  DEPS gossamer_sim_tool
  LABELS scenario
  TIMEOUT 120
  DATA)

# Stored digests, in every transport, on several threads and in a process whose environment differs. The storms take minutes,
# and so do medium clusters whose messages are encoded; the transports that encode them run one seed. Under sanitizers the
# transport that runs most of the code stands for all.
set(transports typed wire shadow)
if(GOSSAMER_SANITIZE)
  set(transports wire)
endif()
set(digests gossamer-sim digests --quiet --check scenarios/digests.txt)
if(EXISTS "${PROJECT_SOURCE_DIR}/scenarios/digests.txt")
  foreach(transport IN LISTS transports)
    set(small 40)
    set(seeds 1)
    if(transport STREQUAL typed)
      set(small 300)
      set(seeds 3)
    elseif(GOSSAMER_SANITIZE)
      set(small 12)
    endif()
    math(EXPR larger "${small} + 1")
    gossamer_add_ctest(digests_${transport}
      COMMAND ${digests} --transport ${transport} --max-nodes ${small} --max-seed ${seeds}
      DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS determinism TIMEOUT 300)
    gossamer_add_ctest(digests_storms_${transport}
      COMMAND ${digests} --transport ${transport} --min-nodes ${larger}
      DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS determinism slow TIMEOUT 7200)
  endforeach()
  foreach(threads 2 3 8)
    gossamer_add_ctest(digests_on_${threads}_threads
      COMMAND ${digests} --threads ${threads}
      DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS determinism slow TIMEOUT 7200)
  endforeach()
  if(NOT GOSSAMER_SANITIZE)
    gossamer_add_ctest(digests_other_environment
      COMMAND "${CMAKE_COMMAND}" -E env
        LC_ALL=tr_TR.UTF-8 LANG=C TZ=Asia/Kathmandu HOME=/nonexistent USER=nobody COLUMNS=33
        MALLOC_PERTURB_=165 MALLOC_ARENA_MAX=1 GOSSAMER_SEED=7
        $<TARGET_FILE:gossamer-sim> digests --quiet --check scenarios/digests.txt --max-nodes 40 --max-seed 1 --jobs 2
      DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS determinism TIMEOUT 300)
  endif()
else()
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/scenarios")
endif()
