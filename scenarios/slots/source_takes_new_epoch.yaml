# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two migrations end at the same moment: node 1 gives one slot to node 4 and gets another from node
# 2. It takes a new epoch for that import while it still claims the first slot, which so returns to
# it. Node 4 keeps the keys, and takes the slot again once node 1 stops claiming it.
#
# Fails with: finished-import-dropped
version: 1
name: source_takes_new_epoch
about: A migrated slot keeps its keys when its source takes a new epoch as the migration ends.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%}
duration: 30s
timeline:
  - {at: 21s, action: migrate-slots, target: {node: 1}, to: {node: 4}, slots: 3277}
  - {at: 21s, action: migrate-slots, target: {node: 2}, to: {node: 1}, slots: 6554}
expect:
  - {event: slots-lost, never: true}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
