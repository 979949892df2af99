# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The only two shards have the same ID, and node 0 restarts without its data. It must get them back
# from its own replica, and neither wait for the other shard's replica nor copy that one's data.
# With no third voter, the shards also have to grant each other leases.
#
# Fails with: shard-ids-assumed-unique
version: 1
name: duplicate_shard_id_restart
about: A restarted primary ignores the replica of another shard with the same ID.
seed: 1
cluster:
  config: {cluster-node-timeout: 500ms}
  start:
    cluster_nodes: |
      aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 10.0.0.1:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 myself,master - 0 0 1 connected 0-8191
      bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 10.0.0.2:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 master - 0 0 2 connected 8192-16383
      cccccccccccccccccccccccccccccccccccccccc 10.0.0.3:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 slave aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 0 0 1 connected
      dddddddddddddddddddddddddddddddddddddddd 10.0.0.4:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 slave bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 0 0 2 connected
      vars currentEpoch 2 lastVoteEpoch 0
workload: {clients: 2, rate: 60, keys: 30, persistence: none}
duration: 60s
timeline:
  - {at: 1s, for: 100ms, fault: kill, target: {node: 0}}
expect:
  - {event: data-check-failed, never: true}
  - {metric: client-lost-writes, max: 0}
  - {state: served, by: 15s}
  - {invariant: all}
