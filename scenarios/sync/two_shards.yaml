# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# With two shards, one voter is no majority, so the committee decides on the failover. The primary
# is partitioned from the other nodes but not from its clients. The writes that it still runs are
# lost, so it answers neither them nor the reads that have seen them.
#
# Fails with: sync-hold-reads
version: 1
name: two_shards
about: A cluster of two shards fails over, and no read shows a write that is then lost.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload:
  clients: 4
  rate: 400
  keys: 10
  reads: 70%
  mixed: {clients: 4, rate: 100, tags: 1}
  server: {sync-replication: "yes"}
duration: 20s
timeline:
  - {at: 5s, for: 8s, fault: partition, target: {node: 0}}
expect:
  - {state: covered, within: 6s, after: 5s}
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
