# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The partition of partition_async.yaml, with synchronous replication. The primary reaches neither
# its replica nor a majority of its committee, so it acknowledges nothing more. Its clients get
# errors until the replica has taken over, and no acknowledged write is lost.
#
# Fails with: sync-confirm-drop
version: 1
name: partition_sync
about: With synchronous replication, the same partition loses no acknowledged write.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s, cluster-require-full-coverage: false}
workload: {clients: 20, rate: 600, reads: 0%, server: {sync-replication: "yes"}}
duration: 50s
timeline:
  - {at: 15s, for: 20s, fault: partition, target: {node: 0}}
expect:
  - {state: converged, by: end}
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
