# What a browser makes of the HTML page. Needs the Debian package chromium, and fails without it.
if(NOT TARGET gossamer-sim OR GOSSAMER_SANITIZE OR GOSSAMER_COVERAGE OR GOSSAMER_FUZZ)
  return()
endif()

gossamer_add_ctest(html_page
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/html_page_test.py" $<TARGET_FILE:gossamer-sim>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools TIMEOUT 300)

set(replay "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/replay_test.py" $<TARGET_FILE:gossamer-sim>)
gossamer_add_ctest(html_replay COMMAND ${replay} DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools TIMEOUT 300)
gossamer_add_ctest(html_replay_storm
  COMMAND ${replay} --storm DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools slow TIMEOUT 1800)
