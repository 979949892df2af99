# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen nodes in five shards of three. A middlebox duplicates every message. A zone with two of
# the five primaries is partitioned, and an operator starts a failover there. The replica receives
# each of its two votes twice, which makes four where three are needed. A vote must count once per
# voter.
#
# T = 5s. TCP would drop duplicate segments, so this models a bug that sends messages twice. The
# failover times out after 5s.
#
# Fails with: acks-not-checked
version: 1
name: duplicates
about: A vote that arrives twice counts once.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - at: 50s
    for: 60s
    fault: duplicate
    between: [{shard: 0}, {shard: 1}, {shard: 2}, {shard: 3}, {shard: 4}]
    probability: 100%
  - {at: 60s, for: 40s, fault: partition, target: {zone: a}}
  - {at: 75s, action: failover, target: {shard: 2, zone: a}, mode: force}
expect:
  - {metric: elections-won, min: 2, max: 2}
  - {event: manual-failover-timed-out, min: 1}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
