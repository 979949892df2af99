# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards that keep their nodes (cluster-allow-replica-migration is off). All
# slots of shard 0 move to node 1. With that option on, and in Redis before there was one, primary 0
# silently becomes a replica of node 1, and its replica, too.
#
# T = 5s.
#
# Fails with: R-3083
version: 1
name: last_slot
about: With replica migration off, a primary that gives away its last slot stays a primary.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s, cluster-allow-replica-migration: false}
duration: 100s
timeline:
  - {at: 20s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0-5460}
expect:
  - {event: became-replica, never: true}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
