# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# After a short partition, a replica on a lossy link is more than the node timeout behind. Writes
# time out, and their retries keep the link full. No single acknowledgement takes as long as
# sync-replica-timeout, but the primary must still drop the replica until it has caught up.
#
# Fails with: sync-confirm-drop
version: 1
name: retries_sustain_lag
about: A replica that keeps lagging by more than the node timeout is dropped.
seed: 6
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
network: {latency: 5ms, loss: 2%}
workload:
  clients: 2
  rate: 24
  keys: 30
  reads: 30%
  value_size: 20000
  socket_buffer: 8192
  server: {sync-replication: "yes", sync-replica-timeout: 10000}
duration: 45s
timeline:
  - {at: 5s, for: 2s, fault: partition, target: {node: 3}}
expect:
  - {invariant: sync_progress}
  - {invariant: all}
