# README.md says what these hold.
gossamer_add_ctest(released_simulator
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/simulator_test.py" $<TARGET_FILE:gossamer-sim> Names StoredFiles
  LABELS unit)
if(TARGET gossamer_guest AND NOT GOSSAMER_SANITIZE)
  gossamer_add_ctest(released_binary_findings
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/simulator_test.py" $<TARGET_FILE:gossamer-sim> BinaryFindings
    LABELS interop)
endif()
gossamer_add_ctest(released_scenarios
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/scenarios_test.py" $<TARGET_FILE:gossamer-sim>
  LABELS scenario)

if(NOT GOSSAMER_COVERAGE AND NOT GOSSAMER_FUZZ)
  gossamer_add_ctest(released_server
    COMMAND "${CMAKE_COMMAND}" -E env "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/interop"
      "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/server_test.py" $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim>
    LABELS interop)
  # It may have to build an earlier release, so the label long keeps it out of CI.
  gossamer_add_ctest(released_upgrade
    COMMAND "${CMAKE_COMMAND}" -E env "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/interop"
      "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/upgrade_test.py" $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim>
    LABELS interop slow TIMEOUT 3600)
endif()
