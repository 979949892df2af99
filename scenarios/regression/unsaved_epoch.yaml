# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with clients. Primary 1 receives a slot and takes epoch 4, but its disk stalls before it
# can announce this. Its replica runs Valkey, is elected with the same epoch and serves for 11s.
#
# The disk recovers while the two are partitioned. The old primary yields when they meet. If the
# node IDs decided the collision, it would win and undo the successor's writes.
#
# Fails with: V-969
version: 1
name: unsaved_epoch
about: A primary that could not save its epoch follows a Valkey successor.
seed: 6405531
cluster:
  shards: 3
  replicas_per_shard: 1
  # With the default of 5s the stalled save would be overdue, and its epoch withdrawn.
  config: {cluster-node-timeout: 1s, cluster-manual-failover-timeout: 60s}
  nodes:
    - {target: {node: 4}, rules: valkey-9.1}
workload: {clients: 10, rate: 50, keys: 100, reads: 30%}
duration: 104s
timeline:
  - {at: [20s, 21s], when: config-epoch-changed, for: 13s, fault: disk-stall, target: {node: 1, triggered: true}}
  - {at: 20s, action: migrate-slots, target: {node: 2}, to: {node: 1}, slots: 10923}
  - {at: 21s, for: 17s, fault: partition, between: [{node: 1}, {node: 4}]}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: ok, by: end}
  - {invariant: all}
