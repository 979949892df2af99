# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. All slots of shard 0 move to node 1. Primary 0 may not join another
# shard (cluster-allow-replica-migration is off there) and stays, without slots. Its replica may,
# and goes where the slots are: there is nothing left to replicate.
#
# T = 5s. The new owner broadcasts its claim; views are sampled once per second: 1s.
#
# Fails with: V-981
version: 1
name: emptied_shard
about: A replica leaves a shard that lost all its slots, even if its primary may not.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
  nodes:
    - {target: {node: 0}, config: {cluster-allow-replica-migration: false}}
duration: 100s
timeline:
  - {at: 20s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0-5460}
expect:
  - {event: became-replica, min: 1, max: 1}
  - {state: converged, within: 1s, after: 20s}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
