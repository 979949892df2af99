# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The disk of a primary stalls while another shard, whose witness it is, changes its record. The
# witness saves in the background, so its own clients do not wait.
#
# Fails with: sync-witness-blocks
version: 1
name: witness_disk_stalls
about: A witness's slow disk does not delay its own clients.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 4s}
workload:
  clients: 4
  rate: 100
  keys: 30
  reads: 30%
  persistence: none
  server: {sync-replication: "yes"}
duration: 20s
timeline:
  - {at: 8s, for: 3s, fault: disk-stall, target: {shard: 1}}
  - {at: 8100ms, action: command, target: {node: 3}, command: CONFIG SET sync-eligible no}
expect:
  - {metric: client-latency.max, max: 100ms}
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: disk_waits}
  - {invariant: all}
