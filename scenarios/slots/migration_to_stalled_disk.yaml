# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The disk of node 1 stalls while it saves its claim to the slots of an atomic migration. Clients
# that ask it for the slot map send it their writes. These wait, as they would be lost when it
# withdraws the claim.
#
# Fails with: unsaved-claim-serves
version: 1
name: migration_to_stalled_disk
about: A node serves no slot before its claim is on disk.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 0
  config: {cluster-node-timeout: 30s, cluster-manual-failover-timeout: 10s}
workload: {clients: 30, rate: 300, keys: 300, persistence: none, timeout: 500ms}
duration: 95s
timeline:
  - {at: 60s, for: 10s, fault: disk-stall, target: {node: 1}}
  - {at: 61s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-4000}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
