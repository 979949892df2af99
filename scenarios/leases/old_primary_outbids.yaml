# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes with clients. Two primaries are partitioned and move a slot back and forth eight times,
# while the majority replaces both.
#
# T = 15s. Only the first move gets an epoch, as no quorum confirms another. So neither outbids its
# successor when the partition heals, and what the successors acknowledged stays.
#
# Fails with: epochs-in-minority
version: 1
name: old_primary_outbids
about: Partitioned primaries that move slots cannot outbid their successors' epochs.
seed: 1
cluster: {shards: 5, replicas_per_shard: 1}
# No workload: a real SETSLOT would wait for the replicas, which are cut off, and move no slot.
replication: {write_rate: 10kB/s}
duration: 180s
timeline:
  - {at: 60s, for: 60s, fault: partition, between: [{node: [0, 1]}, {node: [2, 3, 4, 5, 6, 7, 8, 9]}]}
  - {at: 61s, every: 2s, times: 4, action: migrate-slots, target: {node: 1}, to: {node: 0}, slots: 4000}
  - {at: 62s, every: 2s, times: 4, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 4000}
expect:
  - {event: became-replica, min: 2, max: 2}
  - {metric: failovers-judged, min: 1}
  - {metric: failovers-excused, max: 0}
  - {state: ok, by: end}
  - {invariant: all}
