# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two of three shards are lost for good, so no primary has a majority of the voters. The third shard
# is its own committee. It serves all the same, and fails over when its primary is partitioned.
#
# Fails with: sync-confirm-drop
version: 1
name: without_voters
about: A shard serves and fails over while most voters are down.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
workload:
  clients: 4
  rate: 60
  keys: 30
  reads: 30%
  server: {sync-replication: "yes", sync-witnesses: 0, sync-replica-timeout: 300}
duration: 40s
timeline:
  - {at: 3s, fault: kill, target: {shard: [1, 2]}}
  - {at: 7s, for: 6s, fault: partition, target: {node: 0}}
expect:
  - {metric: primary-victims, min: 3}
  - {invariant: sync_progress}
  - {invariant: all}  # includes no_lost_write, which cannot judge the two lost shards
  - {invariant: linearizable}
