# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary is partitioned from the other nodes for 20s, but not from its clients. With Valkey's
# rules it acknowledges writes until it notices that it has no majority, after T to 1.5 T. They are
# lost when it returns as a replica of its successor. partition_sync.yaml is the same with
# synchronous replication.
#
# T = 5s. A third of 600 writes per second go to this node, so it loses 800 to 1,700.
#
# Fails with: minority-serves
version: 1
name: partition_async
about: With asynchronous replication, a partitioned primary acknowledges writes that are then lost.
seed: 1
rules: valkey-9.1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s, cluster-require-full-coverage: false}
workload: {clients: 20, rate: 600, reads: 0%}
duration: 50s
timeline:
  - {at: 15s, for: 20s, fault: partition, target: {node: 0}}
expect:
  - {metric: client-lost-writes, min: 800, max: 1700}
  - {state: converged, by: end}
