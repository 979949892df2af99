# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 0 and its replicas 2 and 3 give slots to node 1 and its replicas 4 and 5. Each shard is its
# own committee. Stalled disks delay the handover. The target is cut off from its replicas
# meanwhile, proposes to take the slots, and dies. Its successor knows nothing of that and refuses
# them. The source has had no answer before, so it still has the keys.
#
# Fails with: sync-commit-answer
version: 1
name: migration_target_cut_off
about: A target that dies before its record is confirmed has not taken the slots.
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
  - {at: 5s, for: 500ms, fault: disk-stall, target: {node: [2, 3]}}
  - {at: 5010ms, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-4000}
  - {at: 5300ms, for: 1s, fault: partition, between: [{node: 1}, {node: [4, 5]}]}
  - {at: 5800ms, fault: host-loss, target: {node: 1}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
