# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. All other nodes forget a replica that keeps running. It still knows
# them, and because they no longer connect to it, it keeps sending them MEETs. It was forgotten
# deliberately and must stay out.
#
# T = 5s. FORGET's blacklist lasts 60s; the run goes on for two minutes more.
#
# Fails with: V-2788
version: 1
name: forgotten_lives
about: A running node that was forgotten does not rejoin by itself.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 220s
timeline:
  - {at: 30s, action: forget, target: {nodes: 0-4}, to: {node: 5}}
expect:
  - {event: node-added, never: true}
  - {state: converged, by: end}
  - {invariant: all}
