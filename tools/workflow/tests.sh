#!/usr/bin/env bash
# The part of tools/dev that runs tests and linters.
# shellcheck disable=SC2154  # variables are shared with tools/dev

# with_summary <function> [argument]...: runs a function that calls run_ctest, then lists the skipped and failed tests.
with_summary() {
  local status=0 strict=()
  results=$(mktemp -d)
  trap 'rm -rf "$results"' EXIT
  "$@" || status=1
  if [[ ${CI:-} == true ]]; then strict=(--expected-skips tests/expected_skips.txt); fi
  python3 tools/workflow/test_summary.py "$results" "${strict[@]}" || status=1
  return $status
}

# ctest_command <build directory>: sets the array `ctest`. The whole output of each test is stored, as it names skipped cases.
ctest_command() {
  ctest=(ctest --test-dir "build/$1" --output-on-failure --no-tests=error --parallel "$jobs"
    --test-output-size-passed 10000000 --output-junit "$(mktemp -u -p "$results" --suffix .xml)")
}

# run_ctest <build directory> [ctest arguments]...: without a preset's own filters, so that every caller states its labels.
run_ctest() {
  say "test $*"
  ctest_command "$1"
  "${ctest[@]}" "${@:2}"
}

# list_tests <build directory> [ctest arguments]...: prints their names.
list_tests() { ctest --test-dir "build/$1" -N "${@:2}" | sed -n 's/^ *Test *#[0-9]*: //p'; }

# run_suite <build directory> <labels to leave out> [ctest arguments]...: the tests that compute, then those among real servers.
# These have timeouts of their own, so they never share the machine with a compiler or a storm. They mostly wait, so several run
# on each core.
run_suite() {
  local status=0
  run_ctest "$1" -LE "^(interop|$2)\$" "${@:3}" || status=1
  jobs=$((3 * jobs)) run_ctest "$1" -L '^interop$' -LE "^($2)\$" "${@:3}" || status=1
  return $status
}

# report_left_out <option that runs them> [ctest arguments]...
report_left_out() { say "$(list_tests release "${@:2}" | wc -l) more tests run only with: tools/dev test $1"; }

test_basic() {
  local status=0
  install "${packages_build[@]}" "${packages_basic[@]}"
  build_preset test tests_basic
  run_suite release slow -L '^basic$' || status=1
  report_left_out --full -LE '^(basic|slow)$'
  report_left_out --all -L '^slow$'
  return $status
}

# build_tests [target]...
build_tests() {
  install "${packages_build[@]}" "${packages_test[@]}"
  provide_node
  build_preset test "$@"
}

# test_full <labels to leave out>
test_full() {
  local status=0
  build_tests
  run_suite release "$1" || status=1
  report_left_out --all -L '^slow$'
  return $status
}

test_quick() {
  build_tests tests_quick
  run_ctest release -L '^quick$'
}

test_data() {
  build_tests tests_data
  jobs=$((3 * jobs)) run_ctest release -L '^data$'
}

# test_slow <minutes>: runs slow tests one at a time. The commit selects the first, so that successive commits cover them all.
test_slow() {
  local end_s=$((SECONDS + 60 * 10#$1)) names name first left_s count code status=0
  build_tests
  mapfile -t names < <(list_tests release -L '^slow$' -LE '^(data|long)$')
  first=$(git rev-list --count HEAD 2>/dev/null || echo 0)
  for ((count = 0; count < ${#names[@]} && (left_s = end_s - SECONDS) > 0; ++count)); do
    name=${names[(first + count) % ${#names[@]}]}
    ctest_command release
    # timeout has a process group of its own, which includes the test's servers and does not get the terminal's signals.
    timeout --signal KILL "$left_s" "${ctest[@]}" --no-label-summary -R "^$name\$" &
    trap 'kill -KILL -- -$!; exit 130' INT TERM
    code=0
    wait $! 2>/dev/null || code=$?
    trap - INT TERM
    if ((code == 137 && SECONDS >= end_s)); then
      say "time is up: $name was stopped without a result"
      break
    fi
    ((code == 0)) || status=1
  done
  say "$count of ${#names[@]} slow tests in the rotation have run"
  return $status
}

# Unit tests of bytes, tables and the simulated world, and the digests themselves on two threads, under emulation.
test_arm64() {
  local programs=(base_test slots_test bus_test cluster_test cluster_tables_test resp_test keyspace_test persistence_test
    sim_engine_test sim_network_test sim_model_test sim_world_test transports_test)
  packages_for arm64-tests
  build_preset arm64-tests gossamer-sim "${programs[@]}"
  run_ctest arm64-tests -R "^($(IFS='|' && echo "${programs[*]}"))\$" &&
    qemu-aarch64 -L build/arm64-sysroot build/arm64-tests/bin/gossamer-sim digests --check scenarios/digests.txt \
      --max-nodes 12 --threads 2
}

# test_asan <label>...: without the tests whose names match $ASAN_SKIP.
test_asan() {
  install "${packages_test[@]}"
  packages_for asan
  build_preset asan "${@/#/tests_}"
  run_ctest asan -L "^($(IFS='|' && echo "$*"))\$" -LE '^(slow|large)$' ${ASAN_SKIP:+-E "^($ASAN_SKIP)\$"}
}

build_asan_programs() {
  packages_for asan
  build_preset asan tests_asan
}

build_tsan() {
  packages_for tsan
  build_preset tsan gossamer-server
}

test_asan_programs() {
  install "${packages_servers[@]}" python3-redis
  build_asan_programs
  run_suite asan slow -L '^asan$'
}

test_tsan() {
  install "${packages_servers[@]}"
  build_tsan
  GOSSAMER_IO_THREADS=4 run_ctest tsan -L '^tsan$'
}

test_all() {
  local status=0
  command_install_deps
  command_build test arm64 clang
  run_suite release slow || status=1
  run_ctest release -L '^slow$' -LE '^interop$' || status=1
  # Some of these compare real times, and need the machine for themselves.
  jobs=1 run_ctest release -L '^slow$' -L '^interop$' || status=1
  test_arm64 || status=1
  run_suite clang 'slow|lint' || status=1
  test_asan unit determinism scenario || status=1
  test_asan_programs || status=1
  test_tsan || status=1
  return $status
}

command_test() {
  case $* in
    '') with_summary test_basic ;;
    --full) with_summary test_full slow ;;
    --rest) with_summary test_full 'slow|basic' ;;
    --quick) with_summary test_quick ;;
    --data) with_summary test_data ;;
    --asan) with_summary test_asan unit determinism ;;
    --asan-server) with_summary test_asan server ;;
    --asan-programs) with_summary test_asan_programs ;;
    --tsan) with_summary test_tsan ;;
    --arm64) with_summary test_arm64 ;;
    --all) with_summary test_all ;;
    *)
      [[ $* =~ ^--slow\ ([0-9]+)$ ]] || fail "test: unexpected arguments '$*', expected none or one of --full, --rest, --quick," \
        "--data, --slow MINUTES, --asan, --asan-server, --asan-programs, --tsan, --arm64, --all"
      with_summary test_slow "${BASH_REMATCH[1]}"
      ;;
  esac
}

command_tidy() {
  packages_for tidy
  build_preset tidy generated_sources
  say "clang-tidy $*"
  tools/lint/tidy.py --tool clang-tidy-22 --build build/tidy --jobs "$jobs" "$@"
}

command_lint() {
  local status=0
  build_tests tests_lint
  with_summary run_ctest release -L '^lint$' -LE '^slow$' || status=1
  command_tidy "$@" || status=1
  return $status
}
