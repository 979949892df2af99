# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. An operator moves a slot to node 1, which loses power at that moment.
# The former owner has given the slot away, and the new one has not announced it.
#
# Since Valkey 8.0, replicas apply SETSLOT before their primary, so the successor knows of the slot.
# Redis 7.0 leaves it unassigned.
#
# Fails with: R-12344
version: 1
name: unheard_slot
about: A slot is served although its new owner dies before announcing it.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 110s
timeline:
  - {at: 20s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0}
  - {at: 20s, fault: host-loss, target: {node: 1}}
expect:
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
