# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards, with cluster-allow-replica-migration off. Primary 0's machine is down
# for 30s. Node 3 takes over and moves all slots to shard 1. Node 0 returns with all its keys and
# learns that they belong to another shard, which it may not join. It stays a primary without slots
# and must delete the keys, which would otherwise reappear if it got the slots back.
#
# T = 2s. Node 3 leads the shard by 24s at the latest. Keys are dropped when it learns this.
#
# Fails with: V-1285
version: 1
name: emptied_keys
about: A primary that lost all its slots to another shard drops their keys.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-allow-replica-migration: false}
duration: 150s
timeline:
  - {at: 20s, for: 30s, fault: host-loss, target: {node: 0}}
  - {at: 35s, action: migrate-slots, target: {node: 3}, to: {node: 1}, slots: 0-5460}
expect:
  - {event: slots-lost, min: 1}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
