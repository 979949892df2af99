# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Eight nodes. Primary 0 takes epoch 5 for a slot, but its disk stalls before it can announce this.
# Its replica 4 is elected, also in epoch 5. When the disk recovers, node 0 asks its shard for a
# lease.
#
# T = 1s. No lease is granted to a primary whose slots another shard member owns with an equal or
# higher epoch, so the two never serve at the same time.
#
# Fails with: lease-ignored
version: 1
name: equal_successor
about: A replaced primary that has its successor's epoch gets no lease.
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
network: {latency: [200us, 40ms]}
disk: {fsync: 200ms}
duration: 107s
timeline:
  - {at: 20s, action: migrate-slots, target: {node: 1}, to: {node: 0}, slots: 4096}
  - {at: 20s, for: 16s, fault: disk-stall, target: {node: 0}}
  - {at: 32.4s, for: 4.5s, fault: partition, between: [{node: 0}, {node: 4}]}
expect:
  - {state: ok, by: end}
  - {invariant: all}
