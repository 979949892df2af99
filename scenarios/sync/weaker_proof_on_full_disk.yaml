# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# An operator turns the append-only file off because the disk is full. sync.conf still says that the
# file has every acknowledged write, and cannot be changed. So the primary must acknowledge nothing:
# after a crash it would load that file, and keep its place in the in-sync set.
#
# Fails with: sync-seat-after-confirm
version: 1
name: weaker_proof_on_full_disk
about: A primary acknowledges no write while sync.conf promises more than its files have.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
workload:
  clients: 4
  rate: 100
  keys: 30
  persistence: aof-everysec
  server: {sync-replication: "yes"}
duration: 14s
timeline:
  - {at: 5s, for: 3s, fault: disk-full, target: {node: 0}}
  - {at: 5500ms, action: command, target: {node: 0}, command: CONFIG SET appendonly no}
  - {at: 7s, for: 1500ms, fault: kill, target: {node: 0}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {state: served, by: end}
  - {invariant: all}
