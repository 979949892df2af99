# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# One primary with one replica, which dies. There is only one voter, so its own suspicion is a
# quorum.
#
# T = 5s. The primary's next ping is due T/2 after the last answer and stays unanswered for T; 1.5
# T = 7.5s, and two ticks of its cron. The run ends 8s after the kill: FAIL must have come.
#
# Fails with: R-12824
version: 1
name: single_primary
about: A cluster of one primary notices that its replica is dead.
seed: 1
cluster:
  shards: 1
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 68s
timeline:
  - {at: 60s, fault: kill, target: {node: 1}}
expect:
  - {event: fail-set, about: victims, min: 1, max: 1}
  - {event: election-started, never: true}
  - {state: ok, by: end}
  - {invariant: all}
