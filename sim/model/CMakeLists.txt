gossamer_embed(cpu_presets_source sim/model/cpu/cpu_presets.h
  kRedisCosts=cpu_presets/redis-7.csv
  kRedisDebugCosts=cpu_presets/redis-7-debug.csv
  kGossamerCosts=cpu_presets/gossamer.csv)

gossamer_layer(sim_model
  SOURCES
    "${cpu_presets_source}"
    common/select.cc
    network/backlog.cc
    network/blackholes.cc
    network/connection_setup.cc
    network/connection_table.cc
    network/connection_teardown.cc
    network/link_faults.cc
    network/network.cc
    network/packet_scheduler.cc
    network/refusals.cc
    network/socket_states.cc
    network/stream_transfer.cc
    network/tap_reporter.cc
    network/topology.cc
    network/transport.cc
    cpu/background_load.cc
    cpu/cpu.cc
    cpu/cpu_costs.cc
    cpu/report_walk.cc
    host/bulk_refusals.cc
    host/conf_store.cc
    host/data_nodes.cc
    host/data_servers.cc
    host/data_size.cc
    host/disk.cc
    host/effect_executor.cc
    host/full_sync.cc
    host/hosts.cc
    host/guests.h
    common/application.h
    common/guest_programs.h
    common/group_report.h
    host/loop_timers.cc
    host/modelled_data.cc
    host/node_loop.cc
    host/primary_stream.cc
    host/process_control.cc
    host/real_data.cc
    host/real_data.h
    host/replication.cc
    host/turn_costs.cc
    lanes/fetch_ahead.cc
    lanes/lane.cc
    lanes/windows.cc
    start/broken_links.cc
    start/broken_links.h
    start/operator.cc
    start/placement.cc
    start/start.cc
    start/start_layout.cc
    start/start_parts.cc
    timeline/damage_queue.cc
    timeline/host_access.cc
    timeline/joining.cc
    timeline/moments.cc
    timeline/node_actions.cc
    timeline/polling.cc
    timeline/polling.h
    timeline/pod_files.cc
    timeline/pods.cc
    timeline/reconcile_client.cc
    timeline/reconciliation.cc
    timeline/scaling.cc
    timeline/slot_mover.cc
    timeline/slot_plan.cc
    timeline/timeline.cc
    timeline/trigger_watch.cc
    timeline/trigger_watch.h
    initial_keys.cc
    initial_keys.h
    checksum.cc
    workload.cc
    world.cc
  HEADERS
    common/kinds.h
    common/node_info.h
    common/observer.h
    common/run_options.h
    common/select.h
    network/backlog.h
    network/blackholes.h
    network/connection_setup.h
    network/connection_table.h
    network/connection_teardown.h
    network/link_faults.h
    network/network.h
    network/network_context.h
    network/network_tap.h
    network/packet_scheduler.h
    network/refusals.h
    network/socket_states.h
    network/stream_transfer.h
    network/tap_reporter.h
    network/topology.h
    network/transport.h
    cpu/background_load.h
    cpu/cpu.h
    cpu/cpu_costs.h
    cpu/cpu_presets.h
    cpu/report_walk.h
    host/bulk_refusals.h
    host/conf_store.h
    host/data_nodes.h
    host/data_plane.h
    host/data_servers.h
    host/data_size.h
    host/disk.h
    host/effect_executor.h
    host/full_sync.h
    host/host.h
    host/host_registry.h
    host/hosts.h
    host/loop_timers.h
    host/modelled_data.h
    host/node_clock.h
    host/node_loop.h
    host/primary_stream.h
    host/process_control.h
    host/replication.h
    host/simulated_backend.h
    host/turn_costs.h
    lanes/fetch_ahead.h
    lanes/lane.h
    lanes/windows.h
    start/operator.h
    start/placement.h
    start/start.h
    start/start_layout.h
    start/start_parts.h
    timeline/cluster_access.h
    timeline/damage_queue.h
    timeline/host_access.h
    timeline/joining.h
    timeline/moments.h
    timeline/node_actions.h
    timeline/pod_files.h
    timeline/pods.h
    timeline/reconcile_client.h
    timeline/reconciliation.h
    timeline/scaling.h
    timeline/slot_mover.h
    timeline/slot_plan.h
    timeline/timeline.h
    checksum.h
    common/client_side.h
    common/examiner.h
    workload.h
    world.h
  DEPS
    gossamer::sim_engine gossamer::sim_scenario gossamer::sim_clients gossamer::cluster gossamer::bus gossamer::slots gossamer::base
    absl::flat_hash_map absl::function_ref absl::inlined_vector absl::status absl::statusor
  PRIVATE_DEPS gossamer::reconcile)

# The code that runs for every event is compiled as one unit, so that calls between its classes can be inlined.
get_target_property(per_event gossamer_sim_model SOURCES)
set(rest ${per_event})
list(FILTER per_event INCLUDE REGEX "^(network|cpu|host|lanes)/")
list(FILTER per_event EXCLUDE REGEX "real_data|data_nodes")
list(REMOVE_ITEM rest ${per_event})
set_source_files_properties(${per_event} PROPERTIES UNITY_GROUP per_event)
set_source_files_properties(${rest} PROPERTIES UNITY_GROUP rest)
list(FILTER rest INCLUDE REGEX "/pod|/reconcil")
set_source_files_properties(${rest} PROPERTIES UNITY_GROUP pods)
set_target_properties(gossamer_sim_model PROPERTIES UNITY_BUILD_MODE GROUP)
