#!/usr/bin/env bash
# The part of tools/dev that runs tests and linters.
# shellcheck disable=SC2154  # variables are shared with tools/dev

# run_ctest <preset> [ctest arguments]...: without the preset's own filters, so that every caller states its labels.
run_ctest() {
  local preset=$1
  shift
  say "test $preset ${*:-(all)}"
  ctest --test-dir "build/$preset" --output-on-failure --no-tests=error --parallel "$jobs" "$@"
}

# run_suite <preset> <labels to leave out>: the tests that compute, then those among real servers. These have timeouts of
# their own, so they never share the machine with a compiler or a storm. They mostly wait, so several run on each core.
run_suite() {
  local status=0
  run_ctest "$1" -LE "^(interop|$2)\$" || status=1
  jobs=$((3 * jobs)) run_ctest "$1" -L '^interop$' -LE "^($2)\$" || status=1
  return $status
}

# Unit tests of bytes, tables and the simulated world, and the digests themselves on two threads, under emulation.
test_arm64() {
  local programs=(base_test slots_test bus_test cluster_test cluster_tables_test resp_test keyspace_test persistence_test
    sim_engine_test sim_network_test sim_model_test sim_world_test transports_test)
  packages_for arm64-tests
  build_preset arm64-tests gossamer-sim "${programs[@]}" &&
    run_ctest arm64-tests -R "^($(IFS='|' && echo "${programs[*]}"))\$" &&
    qemu-aarch64 -L build/arm64-sysroot build/arm64-tests/bin/gossamer-sim digests --check scenarios/digests.txt \
      --max-nodes 12 --threads 2
}

# test_asan <label>...: without the tests whose names match $ASAN_SKIP.
test_asan() {
  packages_for asan
  build_preset asan "${@/#/tests_}" &&
    run_ctest asan -L "^($(IFS='|' && echo "$*"))\$" -LE '^(slow|large)$' ${ASAN_SKIP:+-E "^($ASAN_SKIP)\$"}
}

test_all() {
  local status=0
  install "${packages_clang[@]}" "${packages_simulators[@]}"
  command_build dev arm64 clang
  run_suite dev slow || status=1
  run_ctest dev -L '^slow$' -LE '^interop$' || status=1
  # Some of these compare real times, and need the machine for themselves.
  jobs=1 run_ctest dev -L '^slow$' -L '^interop$' || status=1
  test_arm64 || status=1
  run_suite clang 'slow|lint' || status=1
  test_asan unit determinism scenario || status=1
  return $status
}

command_test() {
  [[ $# -le 1 && ${1:-} =~ ^(--quick|--asan|--asan-server|--arm64|--all)?$ ]] ||
    fail "test: unexpected arguments '$*', expected none or one of --quick, --asan, --asan-server, --arm64, --all"
  if [[ ${1:-} == --arm64 ]]; then
    test_arm64
    return
  fi
  install "${packages_build[@]}" "${packages_test[@]}"
  case ${1:-} in
    --quick)
      build_preset dev tests_quick
      run_ctest dev -L '^quick$'
      ;;
    --asan) test_asan unit determinism ;;
    --asan-server) test_asan server ;;
    --all) test_all ;;
    *)
      build_preset dev
      run_suite dev slow
      ;;
  esac
}

command_tidy() {
  local tool
  packages_for tidy
  tool=$(command -v clang-tidy-14 || command -v clang-tidy) || fail "tidy: clang-tidy is not installed"
  build_preset tidy generated_sources || return
  say "clang-tidy $*"
  tools/lint/tidy.py --tool "$tool" --build build/tidy --jobs "$jobs" "$@"
}

command_lint() {
  local status=0
  install "${packages_build[@]}" "${packages_test[@]}" "${packages_clang[@]}" "${packages_lint[@]}"
  build_preset dev tests_lint
  run_ctest dev -L '^lint$' -LE '^slow$' || status=1
  command_tidy "$@" || status=1
  return $status
}
