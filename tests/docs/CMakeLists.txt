# The commands that the README and the manual show. lint_pages checks the tables and links of all pages.
if(NOT TARGET gossamer-server OR GOSSAMER_COVERAGE OR GOSSAMER_FUZZ)
  return()
endif()

set(pages_test "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/pages_test.py"
  $<TARGET_FILE:gossamer-sim> $<TARGET_FILE:gossamer-server>)
gossamer_add_ctest(docs_simulator COMMAND ${pages_test} Simulator LABELS tools)
gossamer_add_ctest(docs_guarantees COMMAND ${pages_test} Guarantees LABELS tools)
gossamer_add_ctest(docs_site COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/site_test.py" LABELS tools)
gossamer_add_ctest(docs_studies COMMAND ${pages_test} Studies LABELS slow TIMEOUT 1800)
gossamer_add_ctest(docs_server COMMAND ${pages_test} Server LABELS interop)
set(runbook_test "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/runbook_test.py"
  $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim>)
gossamer_add_ctest(docs_runbook_references COMMAND ${runbook_test} References LABELS tools)
gossamer_add_ctest(docs_runbook COMMAND ${runbook_test} Nodes Failovers Data Synchronous LABELS interop slow TIMEOUT 1800)
set_tests_properties(docs_runbook PROPERTIES COST 90)
if(TARGET gossamer_guest AND NOT GOSSAMER_SANITIZE)
  gossamer_add_ctest(docs_binaries COMMAND ${pages_test} Binaries LABELS interop)
  gossamer_add_ctest(docs_catalog COMMAND ${pages_test} Catalog LABELS interop slow TIMEOUT 1800)
endif()
