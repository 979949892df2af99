# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Four primaries without replicas. Primary 2 dies permanently. Then primary 1 loses its disk, and
# rejoins as a new node. It learns of the dead node through gossip, but not of its slots, because
# only a node itself announces them. It therefore correctly sees no owner where the others see a
# dead one.
#
# T = 5s.
#
# Fails with: no-introductions
version: 1
name: joins_after_death
about: A node that joins after a primary died never learns which slots that one had.
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 0
  config: {cluster-node-timeout: 5s}
duration: 110s
timeline:
  - {at: 20s, fault: kill, target: {node: 2}}
  - {at: 30s, for: 1s, fault: kill, target: {node: 1}, with_disk: false}
  - {at: 32s, action: meet, target: {node: 0}, to: {node: 1}}
expect:
  - {state: converged, by: end}
  - {invariant: all}
