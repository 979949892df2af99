# Installation, as users do it. Instrumented libraries would need instrumented consumers.
if(NOT TARGET gossamer-sim OR GOSSAMER_SANITIZE OR GOSSAMER_COVERAGE OR GOSSAMER_FUZZ)
  return()
endif()

# gossamer_package_test(<name> <test class> <label>...)
function(gossamer_package_test name class)
  gossamer_add_ctest(package_${name}
    COMMAND "${CMAKE_COMMAND}" -E env "CXX=${CMAKE_CXX_COMPILER}"
      "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/package_test.py" "${PROJECT_BINARY_DIR}" ${class}
    LABELS tools ${ARGN} TIMEOUT 3600)
endfunction()

gossamer_package_test(install Install)
gossamer_package_test(manual Manual)
gossamer_package_test(deb DebianPackages)
gossamer_package_test(archive Archive)
set_tests_properties(package_archive package_deb PROPERTIES RUN_SERIAL ON)  # they run the build
gossamer_package_test(subproject Subproject)
gossamer_add_ctest(package_version
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/version_test.py" "${CMAKE_COMMAND}" LABELS tools)
string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
string(REGEX MATCH "-O[1-3gs]" optimized "${CMAKE_CXX_FLAGS_${type}}")
gossamer_add_ctest(package_hardening
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/hardening_test.py" "${CMAKE_READELF}" "${PROJECT_BINARY_DIR}"
    $<NOT:$<STREQUAL:${optimized},>>
  LABELS tools)
# These compile the last commit from scratch.
gossamer_package_test(git_clone GitClone slow)
gossamer_package_test(fetch_content FetchContent slow)
gossamer_add_ctest(package_bare_debian
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/bare_debian_test.py" "${PROJECT_BINARY_DIR}" LABELS tools slow TIMEOUT 7200)
set_tests_properties(package_git_clone package_fetch_content package_bare_debian PROPERTIES RUN_SERIAL ON)
