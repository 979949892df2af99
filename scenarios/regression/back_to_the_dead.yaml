# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. Primary 0 dies, and for three seconds nothing passes between
# its two replicas. One of them is elected meanwhile. The other one hears of it from a voter and
# follows it. Then the kernels deliver what was held up: the winner's heartbeats from before its
# election, in which it still follows node 0.
#
# These are outdated, as the winner's own epoch is higher. Who believes them finds itself behind a
# replica of node 0, follows node 0 directly, finds it dead, and is elected: the shard has a second
# primary, which owns no slot.
#
# T = 2s. FAIL within 1.7 T = 3.4s, so the election falls into the cut or just after it.
#
# Fails with: V-2811
version: 1
name: back_to_the_dead
about: A replica that reads old heartbeats of its new primary does not go back to the dead one.
seed: 8
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s}
duration: 60s
timeline:
  - {at: 20s, fault: kill, target: {node: 0}}
  - {at: 21s, for: 3s, fault: partition, between: [{node: 3}, {node: 4}]}
expect:
  - {event: promoted, min: 1, max: 1}
  - {event: became-replica, min: 1, max: 1}
  - {state: ok, by: 30s}
  - {state: converged, by: end}
  - {invariant: all}
