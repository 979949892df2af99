# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards, 200ms apart. Replica 5 is reset and meets node 0, from which it learns
# of all nodes. Its own messages to node 0 are then blocked for 10s, so node 0 abandons the
# handshake and no node knows node 5. Up to Valkey 8.0, this is permanent. Since 8.1, a node sends
# another MEET to a known node that has no inbound link. Node 5 thus becomes a normal replica, and
# is elected when its primary dies.
#
# T = 5s, D = 167ms, the one-way latency is L = 200ms. Node 5 accepts a connection from node 0
# between 0.8s and 1s after the MEET, and would answer the first ping on it 2 L later: the partition
# at 1.1s comes between the two. The next MEETs leave after T, so that all nodes know node 5 long
# before 60s. FAIL comes within 1.7 T and 2 L: 8.9s. The election takes 2 D, votes and claim 3 L,
# plus 0.5s for cron ticks: 10.4s.
#
# Fails with: no-introductions
version: 1
name: one_sided_meeting
about: A handshake that completed on only one side is repeated.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
network:
  latency: 200ms
duration: 150s
timeline:
  - {at: 20s, action: reset, target: {node: 5}, mode: hard}
  - {at: 30s, action: meet, target: {node: 5}, to: {node: 0}}
  - {at: 31.1s, for: 10s, fault: partition, between: [{node: 5}, {node: 0}], direction: to}
  - {at: 60s, action: replicate, target: {node: 5}, to: {node: 2}}
  - {at: 80s, fault: kill, target: {node: 2}}
expect:
  - {event: handshake-timed-out, min: 1}
  - {event: election-won, min: 1, max: 1}
  - {state: covered, within: 10.4s, after: 80s}
  - {state: converged, by: end}
  - {invariant: all}
