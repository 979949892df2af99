# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards with a node timeout of 20ms. The unit of election delays is a 30th of
# that, which is less than a millisecond. Valkey 9.0 rounds it to 0 and divides by it: the
# replica's process dies when it is to take over. Valkey 9.1.2 guards the division. It counts as
# 1ms here.
#
# T = 20ms. The cron runs each 100ms, which decides more than T: a suspicion takes three of them,
# reports, election and claim three more, and the last look one: 0.7s.
#
# Fails with: zero-delay-stops
version: 1
name: tiny_timeout
about: A dead primary is replaced even with a node timeout of 20 milliseconds.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 20ms}
duration: 90s
timeline:
  - {at: 20s, fault: kill, target: {node: 0}}
expect:
  - {event: promoted, min: 1, max: 1}
  - {metric: outage.max, max: 700ms}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
