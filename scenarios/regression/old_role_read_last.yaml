# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. Replica 3 is told to take over while everything that it sends
# takes between 1ms and 1s. It sends to each node over two connections: its claim over its own, and
# over the other one perhaps an answer from before its election, in which it still follows node 0.
# Who reads that answer last must ignore all of it, as node 0 follows node 3 by now. Who ignores
# only a part takes the two for each other's replicas until it hears from node 3 again, T/2 later.
#
# T = 10s. Request, vote and claim take 1s, 1ms and 1s at most. Views are looked at each second: 3s.
#
# Fails with: V-1777
version: 1
name: old_role_read_last
about: A winner's word from before its election is read last, and nobody takes it for a replica.
seed: 123
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 10s}
duration: 60s
timeline:
  - {at: 25s, for: 4s, fault: delay, target: {node: 3}, direction: to, latency: [1ms, 1s]}
  - {at: 26s, action: failover, target: {node: 3}, mode: force}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: converged, within: 3s, after: 26s}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
