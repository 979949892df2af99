# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-cell: history=no_failover,stop=cluster_power,damage=data_old,damaged=0,node_0=early,node_3=late,node_4=very_late
# Like sync.yaml, for a shard with the three members 0, 3 and 4, each of which returns at a time of
# its own. It has fewer ways to stop and kinds of damage, and no timer ends a wait.
#
#   gossamer-sim sweep scenarios/restart_table/sync_three.yaml --shard 1/10 --failures failures
version: 1
name: sync_restarts_of_three
about: A synchronous shard of three members survives any restart with one damaged disk.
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
  stop:
    torn_write:
      add_to_timeline: [{at: 7900ms, fault: kill, target: {shard: 0}, torn_write: true}]
    cluster_power:
      add_to_timeline:
        - {at: 8s, fault: host-loss, target: {shard: 0}}
        - {at: 8s, for: 1s, fault: host-loss, target: {shard: 1-2}}
    cluster_shutdown:
      add_to_timeline:
        - {at: 8s, fault: shutdown, target: {shard: 0}}
        - {at: 8s, for: 1s, fault: shutdown, target: {shard: 1-2}}
  damage:
    all_deleted:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: all, damage: delete}]
    all_old:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: all, damage: rollback}]
    data_old:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: data, damage: rollback}]
    data_foreign:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: data, damage: swap, copy_of: 1}]
    aof_cut:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: aof, damage: truncate}]
    aof_flipped:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: aof, damage: flip-bit}]
    record_deleted:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: sync.conf, damage: delete}]
  damaged: [0, 3, 4]
  node_0:
    early: {add_to_timeline: [{at: [9s, 9300ms], action: restart, target: {node: 0}}]}
    late: {add_to_timeline: [{at: [14s, 15s], action: restart, target: {node: 0}}]}
    very_late: {add_to_timeline: [{at: [26s, 27s], action: restart, target: {node: 0}}]}
  node_3:
    early: {add_to_timeline: [{at: [9s, 9300ms], action: restart, target: {node: 3}}]}
    late: {add_to_timeline: [{at: [14s, 15s], action: restart, target: {node: 3}}]}
    very_late: {add_to_timeline: [{at: [26s, 27s], action: restart, target: {node: 3}}]}
  node_4:
    early: {add_to_timeline: [{at: [9s, 9300ms], action: restart, target: {node: 4}}]}
    late: {add_to_timeline: [{at: [14s, 15s], action: restart, target: {node: 4}}]}
    very_late: {add_to_timeline: [{at: [26s, 27s], action: restart, target: {node: 4}}]}
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
workload:
  clients: 1
  rate: 12
  keys: 30
  reads: 0%
  timeout: 500ms
  refresh_every: 2s
  persistence: aof-always
  server: {sync-replication: "yes"}
duration: 42s
expect:
  - {invariant: all}
