# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. A primary is partitioned and replaced, and its successor gives slot 0 to
# shard 1. After the heal, the old primary still claims all its slots with its old epoch, and every
# node ignores it. It follows whichever node took its last slot. If that is shard 1, it joins that
# shard, and a spare replica of shard 1 migrates to the successor. After moving slots during an
# outage, check where the replicas ended up.
#
# T = 5s. At 70s the successor leads, at 80s the slot moves on, at 100s the partition heals. Every
# node sees two changes, those of the 3277 slots and that of slot 0.
#
# Fails with: old-claims-win
version: 1
name: old_claims
about: An old primary's stale claims after a partition are ignored.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 40s, fault: partition, target: {node: 0}}
  - {at: 80s, action: migrate-slots, target: {node: 5}, to: {node: 1}, slots: 0}
expect:
  - {event: election-won, min: 1, max: 1}
  - {event: slots-changed, min: 20, max: 20}
  - {event: became-replica, min: 1}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
