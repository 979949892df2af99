# Tests that get a label by their name. BUILD.md says which command runs which label.
set(GOSSAMER_SUITES basic data asan tsan slow long)

# Besides tests/core and the small scenarios. These need neither root nor any package but redis-tools.
set(GOSSAMER_SUITE_basic
  docs_server
  docs_simulator
  gossamer_sim_terminal_test
  interop_durable_replies
  interop_process
  interop_sync_failover
  released_simulator
  scenario_library_test)

# Slow tests that check on real processes that no data is lost. CI always runs them.
set(GOSSAMER_SUITE_data
  docs_runbook
  interop_durable_failover
  interop_durable_faults_1_shards
  interop_durable_mixed
  interop_durable_operations
  interop_durable_partition
  interop_durable_damage
  interop_durable_recovery
  interop_durable_stalls
  kubernetes_losses)

# Short tests of both programs.
set(GOSSAMER_SUITE_asan
  digests_wire
  fuzz_campaign_data
  fuzz_campaign_sync
  interop_acl
  interop_data
  interop_durable_replies
  interop_ports
  interop_scripts
  interop_streams
  interop_sync_failover
  interop_threads
  interop_tls
  interop_waiting)

# These start only gossamer-server.
set(GOSSAMER_SUITE_tsan
  interop_durable_replies
  interop_threads
  interop_waiting)

# Costly tests of benchmarks and packaging. Other slow tests get that label where they are defined.
set(GOSSAMER_SUITE_slow
  bench_costs
  bench_fuzz
  bench_server
  package_deb)

# Slow tests that take too long for the rotation in CI.
set(GOSSAMER_SUITE_long
  arm64
  digests_on_2_threads
  digests_on_3_threads
  digests_on_8_threads
  digests_storms_shadow
  digests_storms_typed
  digests_storms_wire
  interop_audit_commands
  kubernetes_kubelet
  package_bare_debian
  package_fetch_content
  package_git_clone
  released_upgrade)
