# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# All three shards have the same ID and sync-replication yes, and a replica is lost for good. They
# have to serve asynchronously until their IDs differ, and survive a failover meanwhile.
#
# Fails with: shard-ids-assumed-unique
version: 1
name: duplicate_shard_id_sync
about: Three shards with the same ID keep serving while they wait for synchronous replication.
seed: 1
cluster:
  config: {cluster-node-timeout: 500ms, cluster-require-full-coverage: false}
  start:
    cluster_nodes: |
      1111111111111111111111111111111111111111 10.0.0.1:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee0 myself,master - 0 0 1 connected 0-5460
      2222222222222222222222222222222222222222 10.0.0.2:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee0 master - 0 0 2 connected 5461-10921
      3333333333333333333333333333333333333333 10.0.0.3:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee0 master - 0 0 3 connected 10922-16383
      4444444444444444444444444444444444444444 10.0.0.4:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee0 slave 1111111111111111111111111111111111111111 0 0 1 connected
      5555555555555555555555555555555555555555 10.0.0.5:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee0 slave 2222222222222222222222222222222222222222 0 0 2 connected
      6666666666666666666666666666666666666666 10.0.0.6:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee0 slave 3333333333333333333333333333333333333333 0 0 3 connected
      vars currentEpoch 3 lastVoteEpoch 0
workload: {clients: 3, rate: 20, keys: 30, server: {sync-replication: "yes"}}
duration: 40s
timeline:
  - {at: 1s, fault: host-loss, target: {node: 4}}
  - {at: 1s, action: failover, target: {node: 3}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {state: served, by: end}
  - {invariant: all}
