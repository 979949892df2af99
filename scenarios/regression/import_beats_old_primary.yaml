# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 5 replaces node 2. While all nodes are cut off from each other, it migrates 100 slots to node 0,
# which can take no new epoch. When the partition heals, node 0 is replaced too, and node 2 claims
# its old slots with a higher epoch than node 0 has.
#
# Node 0 has the keys, and must keep those slots: node 2 only preceded their source.
#
# Fails with: old-claims-win
version: 1
name: import_beats_old_primary
about: The target of a migration does not yield the slots to its source's predecessor.
seed: 9301024
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 10s}
duration: 278s
timeline:
  - {at: 47s, for: 23s, fault: partition, target: {node: 2}}
  - {at: 60s, for: 94s, fault: partition, target: {all: true}, shape: isolate}
  - {at: 61s, action: migrate-slots, target: {node: 5}, to: {node: 0}, slots: 10923-11022}
expect:
  - {state: served, by: end}
  - {state: converged, by: end}
  - {invariant: progress}
  - {invariant: all}
