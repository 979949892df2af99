# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The clients write more than the link to the replica carries: one socket buffer per round trip.
# min-sync-replicas forbids dropping the last replica, so writes queue up and are refused although
# nothing has failed. No acknowledged write is lost, not even when the primary dies with that queue.
#
# Fails with: sync-hold-reads
version: 1
name: slow_stream
about: Writes fail if a replica that may not be dropped cannot keep up with the write rate.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s}
network: {latency: 25ms}
workload:
  clients: 30
  rate: 500
  keys: 30
  reads: 10%
  value_size: 4096
  socket_buffer: 16384
  server: {sync-replication: "yes", min-sync-replicas: 1}
duration: 16s
timeline:
  - {at: 10s, fault: host-loss, target: {node: 0}}
expect:
  - {metric: client-errors, min: 200}
  - {invariant: no_lost_write}
  - {invariant: linearizable}
