# README.md says what these hold.
gossamer_add_ctest(released_simulator
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/simulator_test.py" $<TARGET_FILE:gossamer-sim> StoredFiles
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
  set(python "${CMAKE_COMMAND}" -E env "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/interop:${PROJECT_SOURCE_DIR}/tests/kubernetes"
    "${Python3_EXECUTABLE}")
  set(programs $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim>)
  gossamer_add_ctest(released_names COMMAND ${python} "${CMAKE_CURRENT_SOURCE_DIR}/names_test.py" ${programs} LABELS interop)
  gossamer_add_ctest(released_server COMMAND ${python} "${CMAKE_CURRENT_SOURCE_DIR}/server_test.py" ${programs} LABELS interop)
  gossamer_add_ctest(released_volumes
    COMMAND ${python} "${CMAKE_CURRENT_SOURCE_DIR}/volumes_test.py" $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-reconcile>
    LABELS interop)
  # It may have to build the latest release, so the label slow keeps it out of CI.
  gossamer_add_ctest(released_upgrade COMMAND ${python} "${CMAKE_CURRENT_SOURCE_DIR}/upgrade_test.py" ${programs}
    LABELS interop slow TIMEOUT 3600)
endif()
