# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with slow disks. Node 2 reaches only node 0, which votes for its own replacement and is
# partitioned before it learns the result. The other side then replaces node 2.
#
# T = 5s. The grants of node 0 carry its own fence, so node 2 does not count them.
#
# Fails with: fences-not-sent
version: 1
name: grant_of_fenced_voter
about: A primary that has missed an election learns of it from a grant.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 5s, cluster-require-full-coverage: false}}
disk: {fsync: 200ms}
duration: 100s
timeline:
  - {at: 20s, for: 40s, fault: partition, between: [{node: 2}, {node: [1, 3-5]}]}
  - {at: 20.1s, action: failover, target: {node: 3}}
  - {at: 20.6s, for: 39s, fault: partition, between: [{node: 0}, {node: [1, 3-5]}]}
expect:
  - {metric: failovers-judged, min: 2}
  - {state: served, by: end}
  - {invariant: all}
