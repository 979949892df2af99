# Scenarios on unmodified server programs: gossamer-sim run --binary.
add_library(gossamer_guest_cluster STATIC programs.h)
if(TARGET gossamer_guest)
  target_sources(gossamer_guest_cluster PRIVATE
    aof_check.cc aof_check.h
    binary.cc binary.h
    bus_tap.cc bus_tap.h
    cluster_topology.cc cluster_topology.h
    cluster_watch.cc cluster_watch.h
    group/failover_log.cc group/failover_log.h
    group/group.cc group/group.h
    group/members.cc group/members.h
    group/obstacle.cc group/obstacle.h
    group/sentinel_files.cc group/sentinel_files.h
    group/watches.cc group/watches.h
    topology.h
    command_fuzzer.cc command_fuzzer.h
    compared_data.cc compared_data.h
    debugger.cc debugger.h
    guest_clients.cc guest_clients.h
    guest_cluster.cc guest_cluster.h
    inspector.cc inspector.h
    line_watch.h
    migration_bugs.h
    mirror.cc mirror.h
    node_watch.cc node_watch.h
    output_checks.cc output_checks.h
    reply_types.cc reply_types.h
    self_description.cc self_description.h
    settings.cc settings.h
    slot_probe.cc slot_probe.h
    start_files.cc start_files.h
    stored_values.cc stored_values.h
    unsupported.cc unsupported.h
    programs.cc)
  target_link_libraries(gossamer_guest_cluster PUBLIC gossamer_guest)
else()
  target_sources(gossamer_guest_cluster PRIVATE no_programs.cc)
endif()
target_link_libraries(gossamer_guest_cluster PUBLIC gossamer_real_server PRIVATE gossamer_flags absl::strings)
gossamer_reuse_pch(gossamer_guest_cluster)
gossamer_cold(gossamer_guest_cluster)
