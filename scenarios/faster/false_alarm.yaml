# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. A primary and its replica cannot reach each other for an hour, and then
# the primary is paused for 5s. Another primary is paused too, and its replica raises an alarm.
#
# T = 15s. Each voter waits its own T, regardless of earlier suspicions, so there is no FAIL. The
# first primary gets its lease from the voters throughout.
#
# Fails with: alarm-believed
version: 1
name: false_alarm
about: An old suspicion or an alarm does not shorten another node's timeout.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 3800s
timeline:
  - {at: 40s, for: 3640s, fault: partition, between: [{node: 0}, {node: 5}]}
  - {at: 3640s, for: 5s, fault: pause, target: {node: 0}}
  - {at: 3660s, for: 5s, fault: pause, target: {node: 1}}
expect:
  - {event: fail-set, never: true}
  - {event: state-changed, never: true}
  - {invariant: all}
