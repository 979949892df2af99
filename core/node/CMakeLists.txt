gossamer_layer(node
  SOURCES
    admin/acl_file_commands.cc admin/acl_file_commands.h
    admin/config_command.cc
    admin/config_info.cc admin/config_info.h
    admin/debug_commands.cc admin/debug_commands.h
    admin/host_commands.cc admin/host_commands.h
    admin/info_text.cc admin/info_text.h
    admin/shutdown.cc admin/shutdown.h
    clients/client_table.cc clients/client_table.h
    clients/command_meter.cc clients/command_meter.h
    clients/connection.cc clients/connection.h
    clients/connection_output.cc
    clients/input_buffer.cc clients/input_buffer.h
    clients/server_stats.h
    clients/shared_blocks.cc clients/shared_blocks.h
    clients/slot_gate.cc clients/slot_gate.h
    clients/waiting_clients.cc clients/waiting_clients.h
    environment/clock.h
    environment/cluster_update.h
    environment/cycle_clock.h
    environment/disk.h
    environment/environment.h
    environment/links.h
    environment/log.h
    environment/member_port.h
    environment/process.h
    member/bus_counters.cc member/bus_counters.h
    member/event_log.cc member/event_log.h
    member/member.cc member/member.h
    member/peer_status.cc member/peer_status.h
    member/pending_saves.h
    memory/active_defrag.cc memory/active_defrag.h
    migration/migrate.cc migration/migrate.h
    migration/migration_host.cc migration/migration_host.h
    persistence/background_dump.cc persistence/background_dump.h
    persistence/backup_files.cc persistence/backup_files.h
    persistence/discard_gate.cc persistence/discard_gate.h
    persistence/dump_pace.h
    persistence/dump_saver.cc persistence/dump_saver.h
    persistence/lost_writes.cc persistence/lost_writes.h
    persistence/snapshot_budget.cc persistence/snapshot_budget.h
    replication/data_check_host.cc replication/data_check_host.h
    replication/handover.cc replication/handover.h
    replication/inherited_slots.cc replication/inherited_slots.h
    replication/primary_link.cc replication/primary_link.h replication/primary_link_discard.cc replication/primary_link_dual.cc
    replication/primary_link_compression.cc
    replication/received_snapshot.cc replication/received_snapshot.h
    replication/replica_links.cc replication/replica_links.h replication/replica_snapshots.cc
    replication/replica_channels.cc
    replication/replica_streams.cc
    replication/shutdown_marker.cc replication/shutdown_marker.h
    replication/snapshot_channel.cc replication/snapshot_channel.h
    replication/sync_loader.cc replication/sync_loader.h
    sync/gossip_view.cc sync/gossip_view.h
    sync/loading_replicas.cc sync/loading_replicas.h
    sync/slot_handover.cc sync/slot_handover.h
    sync/state_keeper.cc sync/state_keeper.h
    sync/state_writer.cc sync/state_writer.h
    sync/sync_commands.cc
    sync/sync_host.cc sync/sync_host.h
    sync/sync_link.cc sync/sync_link.h
    sync/sync_requests.cc
    sync/sync_text.cc sync/sync_text.h
    data_node.cc data_node_start.cc data_node.h
  DEPS gossamer::config)
