# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 0 gives slots to node 1 while both are partitioned from its replicas 3 and 4, one of which an
# operator promotes. Each shard is its own committee, so the record that releases the slots is never
# confirmed. The target does not get them, and only one shard serves them.
#
# Fails with: sync-commit-release
version: 1
name: migration_source_cut_off
about: A source that is cut off from its committee cannot give slots away.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}
workload:
  clients: 10
  rate: 100
  keys: 30
  reads: 30%
  persistence: none
  server: {sync-replication: "yes", sync-witnesses: 0}
duration: 25s
timeline:
  - {at: 5s, for: 10s, fault: partition, target: {node: [0, 1, 5, 6]}}
  - {at: 5010ms, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-4000}
  - {at: 5200ms, action: failover, mode: takeover, target: {node: 3}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
