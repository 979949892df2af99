gossamer_add_ctest(dev_install_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/install_test.py"
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools TIMEOUT 300)

if(GOSSAMER_BENCH AND CMAKE_GENERATOR STREQUAL "Ninja")
  gossamer_add_ctest(dev_commands_test
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/commands_test.py" "${PROJECT_BINARY_DIR}" LABELS tools)
endif()

gossamer_add_ctest(dev_arguments_test COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/arguments_test.py" LABELS tools)
gossamer_add_ctest(dev_ci_test COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/ci_test.py" LABELS tools)
gossamer_add_ctest(dev_summary_test COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/summary_test.py" LABELS tools)
