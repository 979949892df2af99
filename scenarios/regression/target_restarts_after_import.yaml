# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The source of a migration does not hear the target's claim, and takes a higher epoch. The target
# restarts in between, and still knows that it has the only copy of the slot's keys.
#
# Fails with: imports-not-saved
version: 1
name: target_restarts_after_import
about: A migrated slot keeps its keys when its target restarts and its source takes a new epoch.
cluster:
  shards: 5
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, persistence: aof-always}
duration: 15s
timeline:
  - {at: 4s, fault: partition, target: {node: 4}, for: 800ms}
  - {at: 4100ms, action: command, target: {node: 4}, to: {node: 1}, command: CLUSTER SETSLOT 3277 IMPORTING}
  - {at: 4200ms, action: command, target: {node: 4}, to: {node: 4}, command: CLUSTER SETSLOT 3277 NODE}
  - {at: 4300ms, action: command, target: {node: 1}, command: CLUSTER BUMPEPOCH}
  - {at: 4500ms, action: restart, target: {node: 4}}
  - {at: 9s, action: command, target: {node: 1}, to: {node: 4}, command: CLUSTER SETSLOT 3277 NODE}
expect:
  - {event: slots-lost, never: true}
  - {invariant: all}
