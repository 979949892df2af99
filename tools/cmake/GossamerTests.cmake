# The functions that add tests, benchmarks and fuzz targets. BUILD.md shows each by example.

include_guard(GLOBAL)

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

# One ctest entry: labels, timeout (longer under instrumentation), a command that runs from the given directory.
# Unit, determinism, scenario and lint tests that are neither slow nor large also get the label quick. Unit tests and fuzz
# targets of the code that gossamer-server runs get the label server. The target tests_<label>
# builds the targets that the commands of the tests with that label name.
function(gossamer_add_ctest name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TIMEOUT;DIRECTORY" "LABELS;COMMAND")
  if(";${arg_LABELS};" MATCHES ";(unit|determinism|scenario|lint);" AND NOT ";${arg_LABELS};" MATCHES ";(slow|large);")
    list(APPEND arg_LABELS quick)
  endif()
  if("unit" IN_LIST arg_LABELS AND CMAKE_CURRENT_SOURCE_DIR MATCHES "/tests/(core|tools/gossamer_server)(/[a-z_/]+)?$")
    list(APPEND arg_LABELS server)
  endif()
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
# DATA: it reads files of the repository and runs from its root (GOSSAMER_SOURCE_DIR is defined in every test).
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

# gossamer_expect_digest(<test> <file> <run>): the test's report must end with the verdict pass and the digest that the file
# has for the run, "<scenario> <seed>".
function(gossamer_expect_digest test file run)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
  file(STRINGS "${file}" line REGEX "^${run} ")
  string(REPLACE "${run} " "" digest "${line}")
  set_tests_properties("${test}" PROPERTIES PASS_REGULAR_EXPRESSION "Digest: ${digest}\n.*Verdict: pass\n")
endfunction()

# gossamer_scenarios(<program> <directory>... [BUG_DRIVER <script>]): one ctest entry `scenario/<path>` per YAML file,
# label scenario. Comments in a file say more: `# ctest-labels: slow`, `# ctest-timeout: 300` (seconds; 60 without it).
# `# ctest-cell: a=1,b=2`: the cell of a file with a matrix that runs; without it all its cells are checked.
# `# ctest-labels: large`: a large cluster that is not slow. It runs on two threads with seed 1, and must pass with the digest
# that digests.txt in the directory has for it.
# With a driver also an entry `bug/<path>`, label slow, which hands it the program and the file.
function(gossamer_scenarios program)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "BUG_DRIVER" "")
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
      set(command run --threads 1)
      set(cell "")
      if(head MATCHES "# ctest-cell: ([^; ]+)")
        set(cell --cell "${CMAKE_MATCH_1}")
      elseif(study)
        set(command check)
      elseif("large" IN_LIST labels)
        set(command run --threads 2 --seed 1)
      endif()
      gossamer_add_ctest("scenario/${name}"
        COMMAND ${program} ${command} "${path}" ${cell}
        DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS ${labels} TIMEOUT ${timeout})
      if("large" IN_LIST labels)
        gossamer_expect_digest("scenario/${name}" "${directory}/digests.txt" "${name}.yaml 1")
        set_tests_properties("scenario/${name}" PROPERTIES PROCESSORS 2)
      endif()
      if(arg_BUG_DRIVER AND NOT study)
        math(EXPR timeout "2 * ${timeout}")
        gossamer_add_ctest("bug/${name}"
          COMMAND "${Python3_EXECUTABLE}" "${arg_BUG_DRIVER}" $<TARGET_FILE:${program}> "${path}"
          DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS slow TIMEOUT ${timeout})
      endif()
    endforeach()
  endforeach()
endfunction()
