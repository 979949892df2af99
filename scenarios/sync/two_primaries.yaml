# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A replica that does not know that it was dropped is elected while its primary imports a slot. Each
# then owns some of the shard's slots, so gossip demotes neither. The holder of the term claims them
# all.
#
# Fails with: sync-in-set
version: 1
name: two_primaries
about: A shard whose slots are split between two of its nodes serves again.
seed: 12014
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 20, keys: 30, reads: 30%, server: {sync-replication: "yes"}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 40s
timeline:
  - {at: 8s, for: 8s, fault: disk-stall, target: {role: replica}}
  - {at: 8s, for: 2s, fault: partition, target: {role: primary, shard: 3, one: true}}
  - {at: 8s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 3, one: true}, slots: 0}
  - {at: 8s, for: 2s, fault: partition, target: {role: primary, shard: 0, one: true}}
  - {at: 14s, for: 2s, fault: partition, target: {role: primary, shard: 0, one: true}}
expect:
  - {invariant: sync_progress}
  - {invariant: no_lost_write}
  - {invariant: linearizable}
