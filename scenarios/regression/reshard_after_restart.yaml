# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary without persistence restarts, and waits for its replica to report whether it has newer
# data. An operator moves slots away from it meanwhile, atomically and key by key. It must refuse
# both: the slots would arrive empty, although the replica has their keys.
#
# Fails with: unchecked-slots-move
version: 1
name: reshard_after_restart
about: No slot leaves a restarted primary before it knows that no replica has newer data.
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 50, keys: 30, reads: 30%, server: {save: ""}}
duration: 20s
timeline:
  - {at: 6s, action: restart, target: {node: 0}}
  - {at: 6200ms, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-2000}
  - {at: 6700ms, action: migrate-slots, target: {node: 0}, to: {node: 2}, slots: 3000-3200}
expect:
  - {invariant: all}
