# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes in six shards. A replica is shut down permanently, and an operator sends CLUSTER
# FORGET to one node per second. Nodes that still know the replicgossip about it. Those that have
# forgotten it must not add it again for a minute, and they ask the others to forget it too.
#
# T = 5s. FORGET's blacklist lasts 60s, the loop 11s; FORGOTTEN_NODE travels with the next
# heartbeat.
#
# Fails with: forget-without-blacklist
version: 1
name: forget
about: A dead node is forgotten by one node after the other and does not come back.
seed: 1
cluster:
  shards: 6
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 55s, fault: shutdown, target: {node: 11}}
  - {at: 60s, action: forget, target: {nodes: 0-2}, to: {node: 11}}
  - {at: 62s, action: forget, target: {nodes: 3-5}, to: {node: 11}}
  - {at: 64s, action: forget, target: {nodes: 6-10}, to: {node: 11}}
expect:
  - {event: node-removed, min: 11, max: 11}
  - {event: node-added, never: true}
  - {state: converged, by: end}
  - {invariant: all}
