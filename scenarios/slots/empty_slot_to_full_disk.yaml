# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# An empty slot is migrated to node 0, whose disk is full, so all steps follow each other at once.
# Node 0 then restarts without any record of the slot. Had it answered SETSLOT NODE with OK, the
# source would have given the slot up too.
#
# Fails with: unsaved-claim-serves
version: 1
name: empty_slot_to_full_disk
about: A migration ends only once its target has saved that it is importing the slot.
cluster: {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 5s}}
workload: {clients: 1, rate: 2, keys: 10}
duration: 100s
timeline:
  - {at: 10s, fault: disk-full, target: {node: 0}}
  - {at: 20s, action: migrate-slots, target: {node: 1}, to: {node: 0}, slots: 5461}
  - {at: 24s, action: restart, target: {node: 0}}
expect:
  - {state: served, by: end}
  - {invariant: progress}
  - {invariant: all}
