# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A replica is cut off and dropped, and the primary goes on alone. The replica connects again, but
# the stream takes 400ms to reach it, and the primary's machine is lost before it has caught up. It
# is not in the in-sync set yet, so the shard waits for the primary.
#
# Fails with: sync-caught-up
version: 1
name: replica_joins
about: A replica that is still catching up is not in the in-sync set.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}
replication: {lag: 400ms}
workload:
  clients: 4
  rate: 100
  keys: 30
  reads: 30%
  persistence: aof-always
  server: {sync-replication: "yes", sync-replica-timeout: 2000}
duration: 30s
timeline:
  - {at: 5s, for: 3s, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 8200ms, for: 8s, fault: host-loss, target: {node: 0}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
