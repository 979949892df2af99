# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with clients. Primary 0 loses contact with all nodes except its replica, which renews
# its lease until it is partitioned too and elected. The successor then receives CLUSTER FORGET for
# primary 0, and propagates it.
#
# T = 15s. The successor still waits for the end of that lease.
#
# Fails with: forget-erases-grants
version: 1
name: predecessor_forgotten
about: A successor is told to forget the predecessor for whose lease it waits.
seed: 11
cluster: {shards: 3, replicas_per_shard: 1}
workload: {rate: 200, reads: 50%, persistence: all, timeout: 1s}
duration: 180s
timeline:
  - {at: 60s, for: 50s, fault: partition, between: [{node: 0}, {node: [1, 2, 4, 5]}]}
  - {at: 77500ms, for: 30s, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 79s, action: forget, target: {node: 3}, to: {node: 0}}
expect:
  - {metric: failovers-judged, min: 1}
  - {metric: failovers-excused, max: 0}
  - {state: ok, by: end}
  - {invariant: all}
