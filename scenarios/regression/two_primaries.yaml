# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards, with cluster-allow-replica-migration off. Primary 0 dies, node 3 takes
# over, and node 5 moves to this shard. Then node 3 dies too, and node 5 takes over. Node 0 returns
# and learns of node 5's slots before its shard ID, so it assumes a different shard, which it may
# not join.
#
# When it hears that both are in one shard it must follow 5, whose epoch is higher. Otherwise the
# shard has two primaries, one of them without slots, and no replica.
#
# T = 2s. FAIL and election take up to 1.7 T; sending the data to node 5 takes 5s.
#
# Fails with: V-2261
version: 1
name: two_primaries
about: A primary that comes back after two failovers joins a successor that it never knew.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-allow-replica-migration: false}
duration: 200s
timeline:
  - {at: 20s, fault: kill, target: {node: 0}}
  - {at: 30s, action: reset, target: {node: 5}, mode: hard}
  - {at: 32s, action: meet, target: {node: 5}, to: {node: 1}}
  - {at: 40s, action: replicate, target: {node: 5}, to: {node: 3}}
  - {at: 60s, fault: kill, target: {node: 3}}
  - {at: 80s, action: restart, target: {node: 0}}
expect:
  - {event: promoted, min: 2, max: 2}
  - {event: became-replica, min: 2, max: 2}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
