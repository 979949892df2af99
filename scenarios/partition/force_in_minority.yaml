# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen nodes in five shards of three. A zone with two primaries is partitioned, and an operator
# sends CLUSTER FAILOVER FORCE to a replica in it. FORCE does not need the primary, but it still
# needs three of five votes. Only two are reachable, so nothing happens.
#
# T = 5s, D = 167ms. The majority replaces the two lost primaries within 1.7 T + 6 D + 0.5s = 10s.
# The failover times out after 5s.
#
# Fails with: winner-without-quorum
version: 1
name: force_in_minority
about: FAILOVER FORCE fails in a minority partition because it lacks votes.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 40s, fault: partition, target: {zone: a}}
  - {at: 75s, action: failover, target: {shard: 2, zone: a}, mode: force}
expect:
  - {metric: elections-won, min: 2, max: 2}
  - {event: manual-failover-timed-out, min: 1}
  - {state: covered, within: 10s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
