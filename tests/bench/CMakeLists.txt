gossamer_bench(codec
  SOURCES codec_bench.cc
  DEPS gossamer::bus)

gossamer_bench(allocator
  SOURCES allocator_bench.cc
  DEPS gossamer_server_tool
  TEST_ARGS --benchmark_filter=/88)

gossamer_bench(name_table
  SOURCES name_table_bench.cc
  DEPS gossamer::bus)

gossamer_bench(event_queue
  SOURCES event_queue_bench.cc
  DEPS gossamer::sim_engine)

# Only where both rivals are installed; `tools/dev bench simulators` installs them.
if(GOSSAMER_BENCH)
  find_library(GOSSAMER_NS3_LIBRARY ns3-core)
  find_library(GOSSAMER_SIMGRID_LIBRARY simgrid)
endif()
if(GOSSAMER_NS3_LIBRARY AND GOSSAMER_SIMGRID_LIBRARY)
  gossamer_bench(simulators
    SOURCES simulators_bench.cc
    DEPS gossamer::sim_engine "${GOSSAMER_NS3_LIBRARY}" "${GOSSAMER_SIMGRID_LIBRARY}")
endif()

gossamer_bench(run
  SOURCES run_bench.cc allocations.cc allocations.h
  DEPS gossamer::sim_model
  TEST_ARGS --benchmark_filter=/100/)

gossamer_bench(fuzz
  SOURCES fuzz_bench.cc allocations.cc allocations.h
  DEPS gossamer::sim_fuzz
  TEST_ARGS --benchmark_filter=/6)

gossamer_bench(gossip
  SOURCES gossip_bench.cc
  DEPS gossamer::cluster)

# Writes the simulator's CPU presets.
gossamer_bench(costs NO_MAIN
  SOURCES costs_bench.cc close_rig.cc close_rig.h costs_rig.cc costs_rig.h loopback.h measured_host.cc measured_host.h
  DEPS gossamer_server_tool gossamer_real_cluster gossamer::sim_model
  TEST_ARGS --dry-run)

# These need the Debian packages redis-server, redis-tools and openssl.
if(GOSSAMER_BENCH AND GOSSAMER_TESTS)
  gossamer_add_ctest(bench_costs_of_redis COMMAND costs_bench --server redis-server --dry-run LABELS bench slow)
  # One load of each kind. dev_commands_test runs the other scripts.
  gossamer_add_ctest(bench_server
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/server_bench.py" $<TARGET_FILE:gossamer-server> --rounds 1
      --only "^(SET|GET in TLS|MGET of 10|EVAL|XADD), .*pipeline 16$|^mix"
    LABELS bench)
  gossamer_add_ctest(bench_server_scale
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/server_bench.py" $<TARGET_FILE:gossamer-server> --rounds 1
      --scale 50000 --standalone --port 21100
    LABELS bench)
  gossamer_add_ctest(bench_builds
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/builds_bench.py" $<TARGET_FILE:gossamer-sim>
      --base $<TARGET_FILE:gossamer-sim> -- run "${PROJECT_SOURCE_DIR}/scenarios/quickstart.yaml"
    LABELS bench)
  set_tests_properties(bench_builds PROPERTIES PASS_REGULAR_EXPRESSION "times faster: [0-9].*digests: equal")
  gossamer_add_ctest(bench_storm
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/storm_bench.py" $<TARGET_FILE:gossamer-sim>
      --base $<TARGET_FILE:gossamer-sim> --shards 6 --seeds 1
    LABELS bench)
  set_tests_properties(bench_storm PROPERTIES PASS_REGULAR_EXPRESSION "with clients / without: wall time +[0-9].*fuzz --sync")
  foreach(row IN ITEMS "eviction;3000;lru, standalone" "pause;20000;^set, BGSAVE" "memory;1000;^100 B" "command;10;^hash")
    list(POP_FRONT row name size only)
    gossamer_add_ctest(bench_${name}
      COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/${name}_bench.py" $<TARGET_FILE:gossamer-server> --size ${size} --only "${only}"
      LABELS bench)
  endforeach()
endif()
