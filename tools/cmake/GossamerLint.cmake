# The rules of the tree as tests, label lint. Each has a self test that feeds it what it must refuse.

set(lint "${PROJECT_SOURCE_DIR}/tools/lint")

foreach(script layers banned definitions sizes sources pages)
  gossamer_add_ctest(lint_${script}
    COMMAND "${Python3_EXECUTABLE}" "${lint}/${script}.py" --root "${PROJECT_SOURCE_DIR}"
    LABELS lint)
  gossamer_add_ctest(lint_${script}_self_test
    COMMAND "${Python3_EXECUTABLE}" "${lint}/${script}.py" --self-test
    LABELS lint)
endforeach()

# Over the sources it runs by `tools/dev tidy`.
gossamer_add_ctest(lint_tidy_self_test COMMAND "${Python3_EXECUTABLE}" "${lint}/tidy.py" --self-test LABELS lint)

foreach(script format shell python page)
  gossamer_add_ctest(lint_${script} COMMAND "${lint}/${script}.sh" LABELS lint)
  gossamer_add_ctest(lint_${script}_self_test COMMAND "${lint}/${script}.sh" --self-test LABELS lint)
endforeach()

# Instrumentation adds symbols of its own, so only plain builds can be judged.
if(NOT GOSSAMER_SANITIZE AND NOT GOSSAMER_COVERAGE AND NOT GOSSAMER_FUZZ)
  set(libraries "")
  set(core_directory "${PROJECT_SOURCE_DIR}/core")
  get_property(layers GLOBAL PROPERTY GOSSAMER_LAYERS)
  foreach(layer IN LISTS layers)
    get_target_property(type gossamer_${layer} TYPE)
    get_target_property(directory gossamer_${layer} SOURCE_DIR)
    cmake_path(IS_PREFIX core_directory "${directory}" of_core)
    if(of_core AND type STREQUAL "STATIC_LIBRARY")
      list(APPEND libraries "$<TARGET_FILE:gossamer_${layer}>")
    endif()
  endforeach()
  set(symbols "${Python3_EXECUTABLE}" "${lint}/symbols.py"
    --nm "${CMAKE_NM}" --objdump "${CMAKE_OBJDUMP}" --compiler "${CMAKE_CXX_COMPILER}")
  if(libraries)
    gossamer_add_ctest(lint_symbols COMMAND ${symbols} ${libraries} LABELS lint)
  endif()
  gossamer_add_ctest(lint_symbols_self_test COMMAND ${symbols} --self-test LABELS lint)
endif()

# A header of a layer compiles alone: two seconds each, so that daily only those count that changed.
set(headers "${Python3_EXECUTABLE}" "${lint}/headers.py" --build "${PROJECT_BINARY_DIR}")
gossamer_add_ctest(lint_headers COMMAND ${headers} --commits 5 LABELS lint TIMEOUT 1800)
gossamer_add_ctest(lint_all_headers COMMAND ${headers} --all LABELS lint slow TIMEOUT 1800)
set_tests_properties(lint_headers lint_all_headers PROPERTIES RESOURCE_LOCK build_directory)

set(trial "${PROJECT_BINARY_DIR}/gen/header_self_test")
file(WRITE "${trial}/needs_string.h" "#pragma once\nstd::string Name();\n")
file(WRITE "${trial}/one.cc" "int One() { return 1; }\n")
file(WRITE "${trial}/CMakeLists.txt" [[
cmake_minimum_required(VERSION 4.4)
project(trial CXX)
set(CMAKE_VERIFY_INTERFACE_HEADER_SETS ON)
add_library(trial STATIC one.cc)
target_sources(trial PUBLIC FILE_SET HEADERS BASE_DIRS ${CMAKE_CURRENT_SOURCE_DIR} FILES needs_string.h)
]])
gossamer_add_ctest(lint_headers_self_test COMMAND "${Python3_EXECUTABLE}" "${lint}/headers.py" --self-test LABELS lint)
gossamer_add_ctest(lint_headers_trial
  COMMAND "${CMAKE_CTEST_COMMAND}" --build-and-test "${trial}" "${trial}/build"
    --build-generator Ninja --build-noclean --build-target all_verify_interface_header_sets
    --build-options "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}"
  LABELS lint)
set_tests_properties(lint_headers_trial PROPERTIES
  PASS_REGULAR_EXPRESSION "needs_string.h:2:.*error")
