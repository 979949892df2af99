# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# sync-replica-timeout is shorter than the replication lag plus an fsync. Every change of a record
# costs the replicas an fsync, after which they are overdue. So one drop causes the next, and
# min-sync-replicas refuses writes again and again for seconds after the faults. No acknowledged
# write is lost.
#
# Fails with: sync-all-copies
version: 1
name: slow_replicas
about: With too short a sync-replica-timeout, replicas keep leaving and joining the in-sync set.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}
disk: {fsync: 200ms}
replication: {lag: 200ms}
workload:
  clients: 2
  rate: 60
  keys: 30
  reads: 30%
  server: {sync-replication: "yes", sync-replica-timeout: 300, min-sync-replicas: 1}
duration: 30s
timeline:
  - {at: 8s, for: 3s, fault: partition, target: {node: 3}}
  - {at: 8250ms, for: 6s, fault: host-loss, target: {node: 0}}
  - {at: 8250ms, for: 5s, fault: partition, target: {node: 4}}
expect:
  - {metric: client-errors, min: 50}
  - {invariant: no_lost_write}
  - {invariant: linearizable}
