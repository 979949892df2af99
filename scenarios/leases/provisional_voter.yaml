# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with slow disks. Primary 2 is killed, and its replica 5 wins with the vote of primary 0,
# which is partitioned before it learns the result. Primary 2 restarts on that side, where the
# two would be a quorum. On the other side, replica 3 is elected to replace primary 0.
#
# T = 5s. The vote of primary 0 has fenced primary 2, so neither gets a lease, and only the two
# successors serve.
#
# Fails with: first-lease-from-votes
version: 1
name: provisional_voter
about: A voter that missed the result of an election forms no quorum with the old primary.
seed: 2225
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
disk: {fsync: 200ms}
duration: 90s
timeline:
  - {at: 20s, for: 10s, fault: kill, target: {node: 2}}
  - {at: 25.7s, for: 23s, fault: partition, between: [{node: [0, 2]}, {node: [1, 3-5]}]}
expect:
  - {metric: failovers-judged, min: 1}
  - {metric: failovers-excused, max: 0}
  - {state: ok, by: end}
  - {invariant: all}
