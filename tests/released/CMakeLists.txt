# README.md says what these hold.
gossamer_add_ctest(released_simulator
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/simulator_test.py" $<TARGET_FILE:gossamer-sim>
  LABELS unit)

if(NOT GOSSAMER_COVERAGE AND NOT GOSSAMER_FUZZ)
  gossamer_add_ctest(released_server
    COMMAND "${CMAKE_COMMAND}" -E env "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/interop"
      "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/server_test.py" $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim>
    LABELS interop)
endif()
