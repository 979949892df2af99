# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Primary 0 receives a slot while it is cut off, and replica 7 replaces it. Node 0 keeps that slot
# and begins a shard of its own. Other nodes learn of that, and then read a delayed heartbeat in
# which node 7 is still a replica of node 0.
#
# That heartbeat names a primary of another shard, but is stale all the same. A replica that believed
# it would follow node 0, and leave node 7 without a replica. The timing depends on the seed.
#
# Fails with: former-owner-ignored
version: 1
name: predecessor_left_shard
about: A delayed heartbeat does not demote a primary whose predecessor has left the shard.
seed: 101
cluster:
  shards: 6
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s}
duration: 25s
timeline:
  - {at: 11.1s, for: 2.2s, fault: partition, target: {node: [3, 4, 9, 12, 17]}}
  - {at: 13s, for: 3.5s, fault: partition, between: [{node: [1, 3, 5, 7, 12, 15]}, {node: [0, 4, 6]}]}
  - {at: 15s, action: migrate-slots, target: {role: primary, shard: 4, one: true}, to: {role: primary, shard: 0, one: true}, slots: 10923}
expect:
  - {invariant: fresh_views}
  - {invariant: all}
