# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards, with an fsync time of 200ms. Nodes 1 and 4 are partitioned from nodes
# 0, 3 and 5, while node 2 reaches both sides. Replica 3 requests votes. Node 2 votes for it, but
# loses power 100ms later, before the vote is on disk. It restarts on the other side of the
# partition, where replica 4 requests votes in the same epoch.
#
# A vote is sent only once it is on disk, so the first one was never received. If it were sent
# immediately, node 2 would vote twice and the epoch would have two winners.
#
# T = 5s. The second request comes 3.2s after node 2 is back: it votes again after 2s, and by then
# node 4 has a new connection to it, as a ping is due every T/2.
#
# Fails with: V-1032
version: 1
name: second_vote
about: A voter that loses power right after its vote does not vote again in that epoch.
seed: 3
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
disk: {fsync: 200ms}
duration: 150s
timeline:
  - {at: 59s, for: 8s, fault: partition, between: [{node: [0, 3, 5]}, {node: [1, 4]}]}
  - {at: 60s, action: failover, target: {node: 3}, mode: force}
  - {at: 60.3s, for: 1s, fault: host-loss, target: {node: 2}}
  - {at: 60.3s, for: 6.7s, fault: partition, between: [{node: 2}, {node: [0, 3, 5]}]}
  - {at: 64.5s, action: failover, target: {node: 4}, mode: force}
expect:
  - {event: election-won, min: 1}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
