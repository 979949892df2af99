# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 4 cannot reach node 3, which takes over and dies before it has dropped node 4 from the set.
# Node 4 then gets CLUSTER FAILOVER FORCE. It takes the unacknowledged writes of node 3 from node 0,
# under a replication ID that it has never followed, so node 0 needs no full sync and
# min-sync-replicas is met. A snapshot takes a second per key, which stands for a large data set.
#
# Fails with: sync-tail-of-own-stream
version: 1
name: candidate_missed_a_primary
about: A candidate that never reached the last primary serves without a full sync.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
workload:
  clients: 4
  rate: 100
  keys: 60
  reads: 30%
  persistence: none
  server: {sync-replication: "yes", min-sync-replicas: 1, sync-replica-timeout: 5000}
duration: 30s
timeline:
  - {at: 10s, action: command, target: {all: true}, command: CONFIG SET rdb-key-save-delay 1000000}
  - {at: 11s, for: 10s, fault: partition, between: [{node: 3}, {node: 4}]}
  - {at: 11100ms, action: failover, target: {node: 3}}
  - {at: 13s, fault: kill, target: {node: 3}}
  - {at: 13100ms, action: failover, mode: force, target: {node: 4}}
expect:
  - {metric: client-error-time, max: 6s}
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
