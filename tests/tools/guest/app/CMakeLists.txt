if(NOT TARGET gossamer_guest OR GOSSAMER_SANITIZE)
  return()
endif()

foreach(part Verdicts Messages Commands)
  string(TOLOWER ${part} name)
  gossamer_add_ctest(app_${name}_test
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/app_test.py" $<TARGET_FILE:gossamer-sim> ${part}
    LABELS tools TIMEOUT 300)
endforeach()

foreach(name data http process)
  gossamer_add_ctest(app_${name}_test
    COMMAND "${Python3_EXECUTABLE}" -B "${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py" $<TARGET_FILE:gossamer-sim>
    LABELS tools TIMEOUT 300)
endforeach()
