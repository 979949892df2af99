# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. Two replicas of different shards receive CLUSTER FAILOVER TAKEOVER at
# the same moment, so both take the same next epoch. As soon as they learn of each other, the one
# with the smaller ID takes a new epoch.
#
# T = 5s. Promotions are broadcast immediately, so the collision is found within a round trip. An
# old primary announces its demotion with the shared epoch. A node that already knows the new epoch
# treats this as stale, and accepts the next heartbeat, which is due within T/2, or T if gossip
# postpones it: 5s.
#
# Fails with: epochs-may-collide
version: 1
name: takeover_collision
about: Two simultaneous takeovers share an epoch until one of them takes a new one.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 60s, action: failover, target: {node: [3, 4]}, mode: takeover}
expect:
  - {event: promoted, min: 2, max: 2}
  - {event: became-replica, min: 2, max: 2}
  - {event: epoch-collision, min: 1}
  - {event: election-started, never: true}
  - {state: converged, within: 5s, after: 60s}
  - {state: converged, by: end}
  - {invariant: all}
