# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. During a manual failover, the replica's messages to other
# shards are delayed by 400ms. Those shards first learn from the old primary that it is now a
# replica, and conclude that its new primary owns the slots. The slots are never unassigned.
#
# T = 5s. No node may report cluster_state:fail, even briefly.
#
# Fails with: R-13018
version: 1
name: late_winner
about: No slot is unassigned when the old primary's demotion arrives before the winner's claim.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 59s, for: 10s, fault: delay, between: [{node: 3}, {shard: [1, 2]}], direction: to, latency: 400ms}
  - {at: 60s, action: failover, target: {node: 3}}
expect:
  - {event: promoted, min: 1, max: 1}
  - {event: state-changed, never: true}
  - {state: converged, by: 65s}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
