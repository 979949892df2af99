# The functions that add tests, benchmarks and fuzz targets. BUILD.md shows each by example.

include_guard(GLOBAL)

# A keyword without a value means the default under either behavior.
if(POLICY CMP0174)
  cmake_policy(SET CMP0174 NEW)
endif()

# gossamer_depend_on_command(<target> <argument>...): on the program, if it is a target, and on every $<TARGET_FILE:>.
function(gossamer_depend_on_command target program)
  string(REGEX MATCHALL "TARGET_FILE:[^>]+" needed "${ARGN}")
  list(TRANSFORM needed REPLACE "^TARGET_FILE:" "")
  if(TARGET "${program}")
    list(APPEND needed "${program}")
  endif()
  if(needed)
    add_dependencies(${target} ${needed})
  endif()
endfunction()

# Sets <variable> to the test's labels and those that follow from them; BUILD.md explains each. The lists of tests are in
# tests/suites.cmake.
function(gossamer_labels_of variable name)
  set(labels ${ARGN})
  if(";${labels};" MATCHES ";(unit|determinism|scenario|lint);" AND NOT ";${labels};" MATCHES ";(slow|large);")
    list(APPEND labels quick)
  endif()
  file(RELATIVE_PATH directory "${PROJECT_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}")
  if("unit" IN_LIST labels AND directory MATCHES "^tests/(core|tools/gossamer_server)(/|$)")
    list(APPEND labels server)
  endif()
  if("quick" IN_LIST labels AND (directory MATCHES "^tests/core(/|$)" OR name MATCHES "^(scenario|bug)/"))
    list(APPEND labels basic)
  endif()
  foreach(suite IN LISTS GOSSAMER_SUITES)
    if(name IN_LIST GOSSAMER_SUITE_${suite})
      list(APPEND labels ${suite})
    endif()
  endforeach()
  set(${variable} ${labels} PARENT_SCOPE)
endfunction()

# One ctest entry: labels, timeout (longer under instrumentation), a command that runs from the given directory. The target
# tests_<label> builds the targets that the commands of the tests with that label name.
function(gossamer_add_ctest name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TIMEOUT;DIRECTORY" "LABELS;COMMAND")
  gossamer_labels_of(arg_LABELS ${name} ${arg_LABELS})
  foreach(label IN LISTS arg_LABELS)
    if(NOT TARGET tests_${label})
      add_custom_target(tests_${label})
    endif()
    gossamer_depend_on_command(tests_${label} ${arg_COMMAND})
  endforeach()
  # It is there for what hangs. On a busy machine a test may take ten times as long as on an idle one.
  if(NOT arg_TIMEOUT OR arg_TIMEOUT LESS 600)
    set(arg_TIMEOUT 600)
  endif()
  if(NOT arg_DIRECTORY)
    set(arg_DIRECTORY "${PROJECT_BINARY_DIR}")
  endif()
  if(GOSSAMER_SANITIZE OR GOSSAMER_COVERAGE)
    math(EXPR arg_TIMEOUT "${arg_TIMEOUT} * 2")
  endif()
  add_test(NAME ${name} COMMAND ${arg_COMMAND} WORKING_DIRECTORY "${arg_DIRECTORY}")
  set_tests_properties(${name} PROPERTIES
    LABELS "${arg_LABELS}"
    TIMEOUT ${arg_TIMEOUT}
    SKIP_RETURN_CODE 77
    ENVIRONMENT "UBSAN_OPTIONS=print_stacktrace=1")
endfunction()

# gossamer_test(<name> SOURCES ... [DEPS ...] [LABELS ...] [TIMEOUT s] [ARGS ...] [DATA] [NO_MAIN])
# One GoogleTest program and one ctest entry of the same name, which prints failing cases only. LABELS defaults to unit.
# DATA: it reads files of the repository and runs from its root ("tests/source_dir.h" defines GOSSAMER_SOURCE_DIR).
function(gossamer_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "DATA;NO_MAIN" "TIMEOUT" "SOURCES;DEPS;LABELS;ARGS")
  gossamer_check_arguments(gossamer_test "${name}" ${arg_UNPARSED_ARGUMENTS})
  if(NOT arg_LABELS)
    set(arg_LABELS unit)
  endif()
  add_executable(${name} ${arg_SOURCES})
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}")
  target_link_libraries(${name} PRIVATE ${arg_DEPS} gossamer_flags GTest::gtest GTest::gmock)
  if(NOT arg_NO_MAIN)
    target_link_libraries(${name} PRIVATE GTest::gtest_main)
  endif()
  gossamer_test_flags(${name})
  if(GOSSAMER_PCH)
    target_precompile_headers(${name} REUSE_FROM gossamer_gtest_pch)
  endif()
  set(directory "")
  if(arg_DATA)
    set(directory DIRECTORY "${PROJECT_SOURCE_DIR}")
  endif()
  gossamer_add_ctest(${name}
    COMMAND ${name} --gtest_brief=1 ${arg_ARGS}
    LABELS ${arg_LABELS} TIMEOUT ${arg_TIMEOUT} ${directory})
  set_tests_properties(${name} PROPERTIES FAIL_REGULAR_EXPRESSION "] 0 tests from ")
endfunction()

# gossamer_bench(<name> SOURCES ... [DEPS ...] [NO_MAIN] [TEST_ARGS ...]): build/<preset>/bin/<name>_bench with Google
# Benchmark's main, and the ctest entry bench_<name>, which runs each of its cases for one iteration. TEST_ARGS choose
# fewer sizes, or are the smallest arguments of a program with a main of its own.
function(gossamer_bench name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "NO_MAIN" "" "SOURCES;DEPS;TEST_ARGS")
  gossamer_check_arguments(gossamer_bench "${name}" ${arg_UNPARSED_ARGUMENTS})
  if(NOT GOSSAMER_BENCH)
    return()
  endif()
  gossamer_program(${name}_bench SOURCES ${arg_SOURCES} DEPS ${arg_DEPS} benchmark::benchmark)
  if(NOT arg_NO_MAIN)
    target_link_libraries(${name}_bench PRIVATE benchmark::benchmark_main)
    list(APPEND arg_TEST_ARGS --benchmark_min_time=0)
  endif()
  if(GOSSAMER_TESTS)
    gossamer_add_ctest(bench_${name} COMMAND ${name}_bench ${arg_TEST_ARGS} LABELS bench)
    # Google Benchmark exits with 0 after these.
    set_tests_properties(bench_${name} PROPERTIES FAIL_REGULAR_EXPRESSION "ERROR OCCURRED;Failed to match any benchmarks")
  endif()
endfunction()

# gossamer_fuzz(<name> SOURCES ... [DEPS ...] [TIMEOUT s])
# The sources define LLVMFuzzerTestOneInput. The fuzz preset builds a libFuzzer program fuzz_<name>; every other preset
# builds a replayer that feeds it the corpus tests/fuzz/corpus/<name> and fixed mutations of it, as a unit test.
function(gossamer_fuzz name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TIMEOUT" "SOURCES;DEPS")
  gossamer_check_arguments(gossamer_fuzz "${name}" ${arg_UNPARSED_ARGUMENTS})
  set(corpus "${PROJECT_SOURCE_DIR}/tests/fuzz/corpus/${name}")
  gossamer_program(fuzz_${name} SOURCES ${arg_SOURCES} DEPS ${arg_DEPS})
  gossamer_cold(fuzz_${name})
  if(NOT IS_DIRECTORY "${corpus}")
    set(corpus "")
  endif()
  if(GOSSAMER_FUZZ)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    set(arguments -runs=2000 -seed=1 -max_total_time=20 -verbosity=0)
    set(scratch "${PROJECT_BINARY_DIR}/fuzz/${name}")
    file(MAKE_DIRECTORY "${scratch}")
    # libFuzzer writes what it finds into the first directory: never into the repository.
    set(corpus "${scratch}" ${corpus})
    set(arguments ${arguments} "-artifact_prefix=${scratch}/")
  else()
    if(NOT TARGET gossamer_fuzz_replay)
      add_library(gossamer_fuzz_replay OBJECT "${PROJECT_SOURCE_DIR}/tools/cmake/fuzz_replay_main.cc")
      target_link_libraries(gossamer_fuzz_replay PRIVATE gossamer_flags)
    endif()
    target_link_libraries(fuzz_${name} PRIVATE gossamer_fuzz_replay)
    set(arguments --mutations=4000)
  endif()
  set(labels unit fuzz)
  if(NOT arg_DEPS MATCHES "gossamer::sim|gossamer_sweep|gossamer_real_cluster")
    list(APPEND labels server)
  endif()
  gossamer_add_ctest(fuzz_${name} COMMAND fuzz_${name} ${arguments} ${corpus} LABELS ${labels} TIMEOUT ${arg_TIMEOUT})
endfunction()

# gossamer_scenarios(<program> <directory>... [DRIVER <script>] [BUG_DRIVER <script>]): one ctest entry `scenario/<path>` per YAML
# file, label scenario. Comments in a file say more: `# ctest-labels: slow`, `# ctest-timeout: 300` (seconds; 60 without it).
# `# ctest-cell: a=1,b=2`: the cell of a file with a matrix that runs; without it all its cells are checked.
# `# ctest-labels: large`: a large cluster that is not slow, and runs on two threads.
# For a file without a matrix, DRIVER runs in the program's place, and BUG_DRIVER as the entry `bug/<path>`. Both get the command
# line of the run as their arguments.
function(gossamer_scenarios program)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "DRIVER;BUG_DRIVER" "")
  foreach(directory IN LISTS arg_UNPARSED_ARGUMENTS)
    file(GLOB_RECURSE files CONFIGURE_DEPENDS "${directory}/*.yaml")
    foreach(file IN LISTS files)
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
      file(STRINGS "${file}" head LIMIT_COUNT 20 REGEX "^# ctest-")
      set(labels scenario)
      set(timeout 60)
      if(head MATCHES "# ctest-labels: ([a-z_ ]+)")
        separate_arguments(more UNIX_COMMAND "${CMAKE_MATCH_1}")
        list(APPEND labels ${more})
      endif()
      if(head MATCHES "# ctest-timeout: ([0-9]+)")
        set(timeout ${CMAKE_MATCH_1})
      endif()
      file(RELATIVE_PATH path "${PROJECT_SOURCE_DIR}" "${file}")
      string(REGEX REPLACE "^scenarios/|\\.yaml$" "" name "${path}")
      # A study has many scenarios: one cell of it runs, or all are checked.
      file(STRINGS "${file}" study REGEX "^matrix:")
      # Tests run side by side, so each keeps to one core.
      set(threads 1)
      if("large" IN_LIST labels)
        set(threads 2)
      endif()
      set(run $<TARGET_FILE:${program}> run --threads ${threads} "${path}")
      set(command ${run})
      if(head MATCHES "# ctest-cell: ([^; ]+)")
        list(APPEND command --cell "${CMAKE_MATCH_1}")
      elseif(study)
        set(command ${program} check "${path}")
      elseif(arg_DRIVER)
        list(PREPEND command "${Python3_EXECUTABLE}" "${arg_DRIVER}")
      endif()
      gossamer_add_ctest("scenario/${name}" COMMAND ${command} DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS ${labels} TIMEOUT ${timeout})
      set_tests_properties("scenario/${name}" PROPERTIES PROCESSORS ${threads})
      if(arg_BUG_DRIVER AND NOT study)
        list(TRANSFORM labels REPLACE "^large$" slow)
        math(EXPR timeout "2 * ${timeout}")
        gossamer_add_ctest("bug/${name}" COMMAND "${Python3_EXECUTABLE}" "${arg_BUG_DRIVER}" ${run}
          DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS ${labels} TIMEOUT ${timeout})
      endif()
    endforeach()
  endforeach()
endfunction()
