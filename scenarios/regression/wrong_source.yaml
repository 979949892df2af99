# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Three primaries. An operator with an outdated slot map tells node 1 to import a slot from node 0,
# which does not own it and refuses, so the import stays open. Later, node 0 receives another slot
# and announces it.
#
# From Valkey 8.0 on node 1 concludes that node 0 has given up the slot that it imports, and takes it
# with a new epoch. Its owner, node 2, drops the keys.
#
# On a real kernel with Valkey 9.1.2, 3 primaries: a key survived the rejected move and was gone
# after the next one.
#
# Fails with: import-steals
version: 1
name: wrong_source
about: An import from the wrong node takes no slot from its owner.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
duration: 100s
timeline:
  - {at: 20s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 16000}
  - {at: 30s, action: migrate-slots, target: {node: 2}, to: {node: 0}, slots: 12000}
expect:
  - {event: slots-changed, max: 3}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
