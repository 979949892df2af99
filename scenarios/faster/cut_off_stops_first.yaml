# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes in thirty shards. A primary is partitioned from all other nodes and keeps running.
#
# T = 15s. Its lease ends within T, and its replica is elected after 15.5s to 17.3s. By its own
# suspicions it would stop only after 17.7s or more.
#
# Fails with: lease-ignored
version: 1
name: cut_off_stops_first
about: A partitioned primary stops serving before its successor starts.
seed: 1
cluster:
  shards: 30
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 70s
timeline:
  - {at: 40s, fault: partition, target: {node: 0}}
expect:
  - {metric: won.max, min: 15s, max: 17.3s}
  - {invariant: all}
