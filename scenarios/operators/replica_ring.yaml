# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Three new nodes are told at the same moment to replicate each other in a ring. The one with the
# lowest name becomes a primary again, and the others follow it.
#
# Fails with: replica-ring-stays
version: 1
name: replica_ring
about: A ring of replicas gets a primary.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 3s}
duration: 60s
timeline:
  - {at: 2s, action: add-node, replicas: 0}
  - {at: 3s, action: add-node, replicas: 0}
  - {at: 4s, action: add-node, replicas: 0}
  - {at: 20s, action: replicate, target: {node: 3}, to: {node: 4}}
  - {at: 20s, action: replicate, target: {node: 4}, to: {node: 5}}
  - {at: 20s, action: replicate, target: {node: 5}, to: {node: 3}}
expect:
  - {state: converged, by: end}
  - {invariant: all}
