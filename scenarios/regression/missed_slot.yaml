# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Node 2 has the highest epoch and takes no new one for a slot that it gets while its
# replica is partitioned. Then its machine dies.
#
# The voters know of the slot and notify the candidate. In Valkey and Redis, they see equal epochs
# and send nothing, so the slot stays with the dead primary and the cluster stays down.
#
# On a real kernel with Valkey 9.1.2, 4 nodes, T = 3 s, a one-second partition: 25 s after the
# election, the cluster was still down.
#
# Fails with: R-12344
version: 1
name: missed_slot
about: A successor serves a slot that its primary received while the two were partitioned.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 100s
timeline:
  - {at: 20s, for: 2s, fault: partition, between: [{node: 2}, {node: 5}]}
  - {at: 20.2s, action: migrate-slots, target: {node: 0}, to: {node: 2}, slots: 0}
  - {at: 21s, fault: host-loss, target: {node: 2}}
expect:
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
