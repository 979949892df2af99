# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes. Replica 4 cannot hear node 0, which hands its shard to node 3 and takes it back. Node 4
# learns of both from node 3 alone, and still has node 0 as a primary, without slots.
#
# It gives the slots back to node 0. Otherwise it would replace an empty primary when node 0 dies.
#
# Fails with: V-2301
version: 1
name: two_swaps_missed
about: A replica that has missed two failovers knows who has the slots.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 20s, for: 40s, fault: partition, between: [{node: 0}, {node: 4}]}
  - {at: 22s, action: failover, target: {node: 3}}
  - {at: 28s, action: failover, target: {node: 0}}
  - {at: 34s, fault: kill, target: {node: 0}}
expect:
  - {state: converged, by: end}
  - {event: promoted, min: 3, max: 3}
  - {invariant: all}
