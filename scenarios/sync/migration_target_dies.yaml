# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 0 and its replicas 2 and 3 give slots to node 1 and its replicas 4 and 5. Each shard is its
# own committee. The disks of the source's replicas stall while it releases the slots, and the
# target dies meanwhile. Its successor refuses the slots, and the source serves them again with all
# their keys.
#
# Fails with: sync-keep-keys
version: 1
name: migration_target_dies
about: The source of a migration keeps the keys until the target has taken the slots.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s}
workload:
  clients: 10
  rate: 100
  keys: 30
  reads: 30%
  persistence: none
  server: {sync-replication: "yes", sync-witnesses: 0, sync-replica-timeout: 3000}
duration: 25s
timeline:
  - {at: 5s, for: 800ms, fault: disk-stall, target: {node: [2, 3]}}
  - {at: 5010ms, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-4000}
  - {at: 5500ms, fault: kill, target: {node: 1}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
