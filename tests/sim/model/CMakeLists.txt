gossamer_test(sim_network_test
  SOURCES network_test.cc network_faults_test.cc network_fixture.h network_tap_test.cc
  DEPS gossamer::sim_model
  LABELS unit)

gossamer_test(sim_model_test
  SOURCES
    connection_table_test.cc
    cpu_costs_test.cc
    cpu_test.cc
    disk_test.cc
    link_faults_test.cc
    loop_timers_test.cc
    node_actions_test.cc
    replication_test.cc
    report_walk_test.cc
    select_test.cc
    transport_test.cc
  DEPS gossamer::sim_model
  LABELS unit)

gossamer_test(sim_world_test
  SOURCES
    bulk_refusals_test.cc
    moments_test.cc
    start_layout_test.cc
    world_clients_test.cc
    world_data_test.cc
    world_test.cc
    triggers_test.cc
    world_faults_test.cc
    world_fixture.h
  DEPS gossamer::sim_check gossamer::sim_fuzz
  LABELS unit)

# A program of its own, because it replaces operator new, as the sanitizers do.
if(NOT GOSSAMER_SANITIZE)
  gossamer_test(sim_growth_test
    SOURCES growth_test.cc ../../bench/allocations.cc
    DEPS gossamer::sim_model
    LABELS determinism)
endif()
