# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with clients. Primary 1 receives a slot and takes epoch 4, but its disk stalls before it
# can announce this. Its replica is elected with the same epoch and serves for 11s.
#
# If two primaries of a shard have the same epoch, the one that is serving takes the next. In Valkey
# and Redis, the one with the smaller ID does. Here that is the old primary, which gets its slots
# back with its stale data.
#
# Fails with: V-969
version: 1
name: unheard_epoch
about: A successor keeps its slots although its predecessor has the same epoch.
seed: 6405531
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 10, rate: 50, keys: 100, reads: 30%}
duration: 104s
timeline:
  - {at: [20s, 21s], when: config-epoch-changed, for: 13s, fault: disk-stall, target: {node: 1, triggered: true}}
  - {at: 20s, action: migrate-slots, target: {node: 2}, to: {node: 1}, slots: 10923}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: ok, by: end}
  - {invariant: all}
