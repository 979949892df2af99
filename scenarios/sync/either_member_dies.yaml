# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Each member of a shard of two nodes dies in turn, and the other goes on. First the replica's
# machine is lost: writes wait for sync-replica-timeout, 1s, until it is dropped. After it has
# returned and joined the in-sync set again, the primary crashes and is back without data after
# 300ms, too soon for a FAIL. It does not serve, and has its replica take over.
#
# Fails with: sync-copy-id
version: 1
name: either_member_dies
about: A shard of two nodes goes on when its replica dies, and when its primary returns empty.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload:
  clients: 4
  rate: 100
  keys: 30
  reads: 30%
  persistence: none
  server: {sync-replication: "yes"}
duration: 35s
timeline:
  - {at: 5s, for: 4s, fault: host-loss, target: {node: 3}}
  - {at: 22s, for: 300ms, fault: kill, target: {node: 0}}
expect:
  - {metric: client-error-time, max: 5s}
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
