# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. Primary 0 dies, and its two replicas are partitioned from
# each other for three seconds. One is elected, and the other learns of this from a voter and
# follows it. Then the kernels deliver the delayed heartbeats from before the election, in which the
# winner is still a replica of node 0.
#
# These are stale, because the winner's own epoch is higher. A node that accepted them would see
# itself as a sub-replica, switch to node 0, find it dead and be elected. The shard would then have
# a second primary without slots.
#
# T = 2s. FAIL comes within 1.7 T = 3.4s, so the election falls into the partition or just after it.
#
# Fails with: V-2811
version: 1
name: back_to_the_dead
about: A replica that reads old heartbeats of its new primary does not go back to the dead one.
seed: 8
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s}
duration: 60s
timeline:
  - {at: 20s, fault: kill, target: {node: 0}}
  - {at: 21s, for: 3s, fault: partition, between: [{node: 3}, {node: 4}]}
expect:
  - {event: promoted, min: 1, max: 1}
  - {event: became-replica, min: 1, max: 1}
  - {state: ok, by: 30s}
  - {state: converged, by: end}
  - {invariant: all}
