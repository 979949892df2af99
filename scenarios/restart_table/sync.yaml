# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-cell: history=none,stop=cluster_power,damage=all_deleted,damaged=0,order=together
# Every way in which the two members of a synchronous shard, nodes 0 and 3, stop and return with at
# most one damaged disk. The fault model says that no acknowledged write is lost, and when the shard
# has to serve again, so `invariant: all` is the only expectation. Other seeds vary the times of
# the returns, and where a file is cut or flipped.
#
#   gossamer-sim sweep scenarios/restart_table/sync.yaml --failures failures
version: 1
name: sync_restarts
about: A synchronous shard survives any restart with one damaged disk.
matrix:
  history:
    none: {}
    failover:
      add_to_timeline: [{at: 5s, action: failover, target: {node: 3}}]
    no_failover:
      add_to_timeline: [{at: 7s, action: config-set, target: {shard: 0}, config: {cluster-replica-no-failover: true}}]
    min_replicas: {workload: {server: {min-sync-replicas: 1}}}
    dropped_replica:
      add_to_timeline: [{at: 5s, for: 1500ms, fault: pause, target: {node: 3}}]
    rewrite:
      workload: {server: {rdb-key-save-delay: 50000}}
      add_to_timeline: [{at: 7900ms, action: command, target: {shard: 0}, command: BGREWRITEAOF}]
    second_restart:
      add_to_timeline: [{at: 12s, action: restart, target: {node: "${damaged}"}}]
    migration:
      add_to_timeline: [{at: 3s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-2000}]
    mode_changed:
      add_to_timeline:
        - {at: 3s, action: command, target: {node: 0}, command: CLUSTER SYNC DISABLE}
        - {at: 5s, action: command, target: {node: 0}, command: CLUSTER SYNC ENABLE}
  stop:
    one_by_one: {}
    shard_crash:
      add_to_timeline: [{at: 8s, fault: kill, target: {shard: 0}}]
    torn_write:
      add_to_timeline: [{at: 7900ms, fault: kill, target: {shard: 0}, torn_write: true}]
    shard_power:
      add_to_timeline: [{at: 8s, fault: host-loss, target: {shard: 0}}]
    cluster_power:
      add_to_timeline:
        - {at: 8s, fault: host-loss, target: {shard: 0}}
        - {at: 8s, for: 1s, fault: host-loss, target: {shard: 1-2}}
    cluster_shutdown:
      add_to_timeline:
        - {at: 8s, fault: shutdown, target: {shard: 0}}
        - {at: 8s, for: 1s, fault: shutdown, target: {shard: 1-2}}
    everysec_crash:
      workload: {persistence: aof-everysec}
      add_to_timeline:
        - {at: 8s, fault: kill, target: {shard: 0}}
        - {at: 8s, for: 1s, fault: kill, target: {shard: 1-2}}
  damage:
    none: {}
    all_deleted:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: all, damage: delete}]
    all_old:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: all, damage: rollback}]
    data_deleted:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: data, damage: delete}]
    data_old:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: data, damage: rollback}]
    data_foreign:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: data, damage: swap, copy_of: 1}]
    aof_cut:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: aof, damage: truncate}]
    aof_flipped:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: aof, damage: flip-bit}]
    manifest_deleted:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: aof-manifest, damage: delete}]
    record_deleted:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: sync.conf, damage: delete}]
    record_cut:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: sync.conf, damage: truncate}]
    record_old:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: sync.conf, damage: rollback}]
    record_flipped:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: sync.conf, damage: flip-bit}]
    base_flipped:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: aof-base, damage: flip-bit}]
    mode_deleted:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: nodes.conf.mode, damage: delete}]
    id_deleted:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: nodes.conf, damage: delete}]
  damaged: [0, 3]
  order:
    together:
      add_to_timeline:
        - {at: [9s, 9300ms], action: restart, target: {node: 0}}
        - {at: [9s, 9300ms], action: restart, target: {node: 3}}
    0_late:
      duration: 33s
      add_to_timeline:
        - {at: [9s, 9300ms], action: restart, target: {node: 3}}
        - {at: [16s, 17s], action: restart, target: {node: 0}}
    3_late:
      duration: 33s
      add_to_timeline:
        - {at: [9s, 9300ms], action: restart, target: {node: 0}}
        - {at: [16s, 17s], action: restart, target: {node: 3}}
    0_very_late:
      duration: 50s
      add_to_timeline:
        - {at: [9s, 9300ms], action: restart, target: {node: 3}}
        - {at: [33s, 34s], action: restart, target: {node: 0}}
    3_very_late:
      duration: 50s
      add_to_timeline:
        - {at: [9s, 9300ms], action: restart, target: {node: 0}}
        - {at: [33s, 34s], action: restart, target: {node: 3}}
    3_moved:  # and node 4 answers at its address
      duration: 33s
      add_to_timeline:
        - {at: 9s, action: restart, target: {node: 3}, address: new}
        - {at: 9001ms, for: 7s, fault: partition, target: {node: 3}}
        - {at: 9100ms, action: restart, target: {node: 4}, address: reused}
        - {at: [9200ms, 9500ms], action: restart, target: {node: 0}}
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
workload:
  {clients: 1, rate: 12, keys: 30, reads: 0%, timeout: 500ms, refresh_every: 2s, persistence: aof-always, server: {sync-replication: "yes"}}
duration: 26s
expect:
  - {invariant: all}
