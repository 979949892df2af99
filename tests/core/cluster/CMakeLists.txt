# cluster_fixture: one member in a test's hands. mini_cluster: several, over a perfect network.
add_library(gossamer_cluster_fixture STATIC cluster_fixture.cc cluster_fixture.h resp_text.h)
add_library(gossamer::cluster_fixture ALIAS gossamer_cluster_fixture)
target_link_libraries(gossamer_cluster_fixture PUBLIC gossamer::cluster PRIVATE gossamer_flags)
gossamer_reuse_pch(gossamer_cluster_fixture)
gossamer_cold(gossamer_cluster_fixture)

gossamer_test(nodes_conf_test
  SOURCES text/nodes_conf_test.cc
  DEPS gossamer::cluster
  DATA)
gossamer_test(event_text_test
  SOURCES text/event_text_test.cc
  DEPS gossamer::cluster)
gossamer_test(views_test
  SOURCES command/views_test.cc
  DEPS gossamer::cluster_fixture
  DATA)
gossamer_test(cluster_command_test
  SOURCES command/command_test.cc
  DEPS gossamer::cluster_fixture)
gossamer_test(cluster_test
  SOURCES cluster_test.cc handshake_test.cc mini_cluster.cc mini_cluster.h
  DEPS gossamer::cluster)
gossamer_test(cluster_tables_test
  SOURCES state/failure_reports_test.cc state/peer_table_test.cc
  DEPS gossamer::cluster_fixture)
gossamer_test(cluster_snapshot_test
  SOURCES snapshot_test.cc twin_cluster.cc twin_cluster.h
  DEPS gossamer::cluster gossamer_input_log
  DATA)

gossamer_test(faster_failover_test
  SOURCES
    command/explanation_test.cc
    protocol/data_check_test.cc
    protocol/early_warning_test.cc
    protocol/epoch_request_test.cc
    protocol/fencing_test.cc
    protocol/lease_fixture.h
    protocol/lease_test.cc
    protocol/parallel_elections_test.cc
    protocol/succession_test.cc
  DEPS gossamer::cluster_fixture)

# Under sanitizers, every order of messages is tried with the rules of Gossamer and Valkey 9 only.
set(cases "*")
if(GOSSAMER_SANITIZE)
  set(cases "-*EveryOrderTest*/redis_*:*EveryOrderTest*/valkey_7*:*EveryOrderTest*/valkey_8*")
endif()
gossamer_test(cluster_rules_test
  ARGS "--gtest_filter=${cases}"
  SOURCES
    cluster_node_test.cc
    protocol/cron_test.cc
    protocol/election_delay_test.cc
    protocol/election_fixture.h
    protocol/election_test.cc
    protocol/epochs_test.cc
    protocol/extensions_test.cc
    protocol/failure_detector_test.cc
    protocol/gossip_test.cc
    protocol/health_test.cc
    protocol/heartbeat_test.cc
    protocol/links_test.cc
    protocol/manual_failover_test.cc
    protocol/membership_test.cc
    protocol/nacks_test.cc
    protocol/publish_test.cc
    protocol/replica_migration_test.cc
    protocol/replica_ring_test.cc
    protocol/roles_test.cc
    protocol/saves_test.cc
    protocol/slot_ownership_test.cc
    protocol/start_test.cc
    protocol/upstream_fixes_test.cc
    protocol/vote_test.cc
    settings/bugs_test.cc
    settings/config_options_test.cc
    settings/rules_test.cc
  DEPS gossamer::cluster_fixture)
