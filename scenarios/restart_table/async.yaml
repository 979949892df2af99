# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-cell: persistence=aof-always,history=none,stop=cluster_power,damage=data_old,damaged=0,order=together
# Every way in which the two members of an asynchronous shard, nodes 0 and 3, stop and return with
# at most one damaged disk. The fault model says which writes each cell may lose. The table also
# runs under Valkey's rules and on its binary, which have to lose the same writes.
#
#   gossamer-sim sweep scenarios/restart_table/async.yaml --failures failures
version: 1
name: async_restarts
about: An asynchronous shard loses no more in a restart than its persistence permits.
matrix:
  persistence: [none, dumps, aof-everysec, aof-always]
  history:
    none: {}
    failover:
      add_to_timeline: [{at: 5s, action: failover, target: {node: 3}}]
    aof_turned_on:
      add_to_timeline: [{at: 7s, action: edit-config, target: {shard: 0}, server: {appendonly: "yes"}}]
    aof_turned_off:
      add_to_timeline: [{at: 7s, action: edit-config, target: {shard: 0}, server: {appendonly: "no"}}]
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
    aof_cut:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: aof, damage: truncate}]
    manifest_deleted:
      add_to_timeline: [{at: 4s, fault: file-damage, target: {node: "${damaged}"}, file: aof-manifest, damage: delete}]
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
exclude:
  - {damage: none, damaged: 3}
  - {persistence: none, history: aof_turned_off}
  - {persistence: dumps, history: aof_turned_off}
  - {persistence: aof-everysec, history: aof_turned_on}
  - {persistence: aof-always, history: aof_turned_on}
  - {persistence: none, damage: aof_cut}
  - {persistence: dumps, damage: aof_cut}
  - {persistence: none, damage: manifest_deleted}
  - {persistence: dumps, damage: manifest_deleted}
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
workload: {clients: 1, rate: 12, keys: 30, reads: 0%, timeout: 500ms, refresh_every: 2s, persistence: "${persistence}"}
duration: 26s
expect:
  - {invariant: all}
