# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. Replica 3 takes over from node 0 in a manual failover, but
# its messages to node 0 take 10s. Its sibling follows it immediately, and sends node 0 heartbeats
# with the new owner's slots and epoch. Only a primary's claim may move slots, so node 0 waits for
# an UPDATE about node 3. If it accepted the sibling's heartbeat, it would follow node 3 while still
# seeing that node as its own replica.
#
# T = 30s. Node 0 claims its slots at all nodes and is corrected within moments; views are sampled
# once per second: 5s.
#
# Fails with: V-754
version: 1
name: told_by_sibling
about: A replica's heartbeat cannot change the owner of slots.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 30s}
duration: 200s
timeline:
  - {at: 100s, for: 20s, fault: delay, between: [{node: 3}, {node: 0}], direction: to, latency: 10s}
  - {at: 101s, action: failover, target: {node: 3}, mode: force}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: converged, within: 5s, after: 101s}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
