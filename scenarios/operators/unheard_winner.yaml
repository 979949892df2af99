# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. During a manual failover, the winner is partitioned from
# primary 2 for 4s. Primary 2 learns of the failover only from the old primary. It must move the
# slots along with the role, because a replica cannot serve slots.
#
# T = 5s. The old primary broadcasts its demotion immediately, and all views agree 1s later.
#
# Fails with: V-2301
version: 1
name: unheard_winner
about: A node that learns of a failover only from the old primary still finds the new slot owner.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 59s, for: 4s, fault: partition, between: [{node: 3}, {node: 2}]}
  - {at: 60s, action: failover, target: {node: 3}}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: converged, by: 62s}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
