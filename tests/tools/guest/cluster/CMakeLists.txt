if(NOT TARGET gossamer_guest OR GOSSAMER_SANITIZE)
  return()
endif()

gossamer_add_ctest(group_test
  COMMAND "${Python3_EXECUTABLE}" -B "${CMAKE_CURRENT_SOURCE_DIR}/group_test.py" $<TARGET_FILE:gossamer-sim>
  LABELS tools TIMEOUT 600)
