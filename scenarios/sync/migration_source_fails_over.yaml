# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 0 and its replicas 2 and 3 give slots to node 1 and its replicas 4 and 5. Each shard is its
# own committee. The disks of the target's replicas stall, so it cannot confirm that it takes the
# slots, and the source fails over meanwhile. Its successor does not serve the slots again, but
# waits for the target's answer.
#
# Fails with: sync-no-timeout
version: 1
name: migration_source_fails_over
about: The successor of a migration's source completes the handover.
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
  - {at: 5s, for: 1800ms, fault: disk-stall, target: {node: [4, 5]}}
  - {at: 5010ms, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-4000}
  - {at: 5400ms, action: failover, mode: takeover, target: {node: 2}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
