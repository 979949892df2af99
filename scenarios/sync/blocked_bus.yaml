# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A firewall blocks the cluster bus, so both members of a shard can take themselves for its primary.
# The witness grants the replica a term, then reaches only the old primary, and then only the
# replica again. In between it confirms no record of the old term.
#
# Fails with: sync-term-in-confirm
version: 1
name: blocked_bus
about: Without gossip, the committee alone keeps two primaries of a shard apart.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
workload:
  clients: 4
  rate: 60
  keys: 30
  reads: 30%
  timeout: 500ms
  refresh_every: 200ms
  server: {sync-replication: "yes", sync-witnesses: 1, sync-replica-timeout: 300}
duration: 34s
timeline:
  - {at: 3s, for: 6s, fault: partition, mode: bus, target: {all: true}, shape: isolate}
  - {at: 3s, for: 6s, fault: delay, target: {all: true}, shape: isolate, latency: 30ms}
  - {at: 3s, for: 140ms, fault: partition, target: {node: 0}}
  - {at: 3s, action: failover, mode: takeover, target: {node: 2}}
  - {at: 3140ms, for: 1500ms, fault: partition, target: {node: 2}}
  - {at: 4640ms, for: 1500ms, fault: partition, target: {node: 0}}
expect:
  - {metric: outage.max, max: 1s}
  - {invariant: sync_progress}
  - {invariant: no_lost_write}
  - {invariant: linearizable}
