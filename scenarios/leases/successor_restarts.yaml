# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with clients. Primary 0 loses contact with all nodes except its replica, which renews
# its lease until it is partitioned too and elected. The successor then restarts, and no longer
# knows what it has granted.
#
# T = 15s. Its nodes.conf says how long it still had to wait.
#
# Fails with: successor-forgets-wait
version: 1
name: successor_restarts
about: A successor restarts while it waits for the lease of its predecessor.
seed: 11
cluster: {shards: 3, replicas_per_shard: 1}
workload: {rate: 200, reads: 50%, persistence: all, timeout: 1s}
duration: 180s
timeline:
  - {at: 60s, for: 50s, fault: partition, between: [{node: 0}, {node: [1, 2, 4, 5]}]}
  - {at: 77500ms, for: 30s, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 79s, action: restart, target: {node: 3}}
expect:
  - {metric: failovers-judged, min: 1}
  - {metric: failovers-excused, max: 0}
  - {state: ok, by: end}
  - {invariant: all}
