# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A replica without persistence takes over behind a partition, and loses its machine before it has
# saved that the old primary is its replica now. When it restarts empty, it must still ask that node
# whether it has newer data. Otherwise the full sync deletes the only copy of the shard.
#
# Fails with: restart-unchecked
version: 1
name: successor_restarts_empty
about: A successor that restarts empty does not wipe the former primary.
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 20, keys: 30, reads: 30%, server: {save: ""}}
duration: 25s
timeline:
  - {at: 7s, for: 1s, fault: partition, between: [{node: 0}, {node: 1-5}]}
  - {at: 7100ms, action: failover, target: {node: 3}, mode: force}
  - {at: 7500ms, for: 600ms, fault: host-loss, target: {node: 3}}
expect:
  - {invariant: all}
  - {state: served, by: end}
  - {metric: client-lost-writes, max: 0}
