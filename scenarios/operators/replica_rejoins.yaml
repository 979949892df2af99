# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. A replica is taken out (RESET HARD), the others forget its old ID, and
# it joins again under a new one: MEET with one node, then REPLICATE. All others learn of it by
# gossip alone.
#
# T = 5s. Every node sends each other node a heartbeat every T/2, so all know the new node within T.
# The REPLICATE comes 10s after the MEET, when the primary is known.
#
# Fails with: no-introductions
version: 1
name: replica_rejoins
about: One MEET is enough to bring a node into the cluster.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 30s, action: reset, target: {node: 5}, mode: hard}
  - {at: 40s, action: meet, target: {node: 5}, to: {node: 0}}
  - {at: 50s, action: replicate, target: {node: 5}, to: {node: 2}}
expect:
  - {event: handshake-done, min: 1}
  - {event: became-replica, min: 1, max: 1}
  - {event: election-started, never: true}
  - {state: converged, by: end}
  - {invariant: all}
