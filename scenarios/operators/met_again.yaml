# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards, one of them 400ms away. A node is forgotten by the whole cluster and
# then met again. A replica is hard reset and met under its new ID. Node IDs are thus added and
# removed while messages about them are in flight, and the result must be the same whether messages
# travel as objects or as bytes.
#
# T = 1s.
#
# Fails with: no-introductions
version: 1
name: met_again
about: Node IDs are added and removed while delayed messages still refer to them.
seed: 4
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
duration: 110s
timeline:
  - {at: 20s, action: forget, target: {node: 1}, to: {node: 2}}
  - {at: 21s, for: 20s, fault: delay, target: {node: 4}, latency: 400ms}
  - {at: 24s, action: reset, target: {node: 5}, mode: hard}
  - {at: 24.5s, action: meet, target: {node: 5}, to: {node: 0}}
  - {at: 85s, action: meet, target: {node: 2}, to: {node: 0}}
expect:
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
