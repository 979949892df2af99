# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A replica is cut off from its primary and dropped from the in-sync set. The primary goes on alone,
# and then dies. The replica lacks acknowledged writes, so the shard stays down although the voters
# would elect it. When the primary returns with its append-only file, the shard serves again and
# nothing is lost.
#
# Fails with: sync-in-set
version: 1
name: dropped_replica
about: A shard whose only survivor lacks acknowledged writes stays down until a complete copy returns.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}
workload:
  clients: 4
  rate: 100
  keys: 30
  reads: 30%
  persistence: aof-always
  server: {sync-replication: "yes"}
duration: 45s
timeline:
  - {at: 5s, for: 4s, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 8s, for: 20s, fault: kill, target: {node: 0}}
expect:
  - {metric: client-error-time, min: 18s}
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
