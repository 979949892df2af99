# Every shipped scenario is a test; its head says when it is slow or needs more time. A second test
# shows that it finds the bug that its head names.
if(TARGET gossamer-sim)
  gossamer_scenarios(gossamer-sim "${PROJECT_SOURCE_DIR}/scenarios"
    DRIVER "${CMAKE_CURRENT_SOURCE_DIR}/verdict_and_digest.py" BUG_DRIVER "${CMAKE_CURRENT_SOURCE_DIR}/planted_bug.py")
  gossamer_add_ctest(scenario_library_test
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/library_test.py" $<TARGET_FILE:gossamer-sim>
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS scenario)
  gossamer_add_ctest(planted_findings_test
    COMMAND "${Python3_EXECUTABLE}" -B "${PROJECT_SOURCE_DIR}/tests/fuzz/planted_findings_test.py" $<TARGET_FILE:gossamer-sim>
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS scenario)
  gossamer_add_ctest(padded_findings_test
    COMMAND "${Python3_EXECUTABLE}" -B "${PROJECT_SOURCE_DIR}/tests/fuzz/padded_findings_test.py" $<TARGET_FILE:gossamer-sim>
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS scenario large TIMEOUT 600)
  # The number of parts is prime, so that each part has every label of every axis.
  gossamer_add_ctest(restart_table_sample
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/restart_table.py" $<TARGET_FILE:gossamer-sim> --shard 17
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS scenario large TIMEOUT 600)
  set_tests_properties(padded_findings_test restart_table_sample PROPERTIES PROCESSORS 2)
  gossamer_add_ctest(scenario_history_test
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/history_test.py" $<TARGET_FILE:gossamer-sim>
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS scenario)
endif()
