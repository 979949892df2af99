# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# 30 nodes in 15 shards. Three primaries fail in turn: one is killed, one is paused, and one loses
# its machine. Under these rules, the kind of failure does not affect the detection time, because
# the timeout starts with the next ping and not with a refused connection.
#
# T = 15s is the node timeout, D = 500ms the unit of election delays, fixed before 9.0. The faults
# are 6 T apart, so that each meets a settled cluster. FAIL comes after T, and within 1.7 T: the
# last voter pings T/2 after the previous reply and waits T, and collecting the reports takes 0.2 T.
# The election takes 2 D at most, plus 0.5s for votes and cron ticks: 1.7 T + 2 D + 0.5s = 27s.
#
# Fails with: no-due-pings
version: 1
name: death_modes
about: A kill, a pause and a lost host are detected in the same time.
seed: 1
rules: valkey-8.0
cpu: none
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: 100us
duration: 330s
timeline:
  - {at: 60s, fault: kill, target: {node: 0}}
  - {at: 150s, fault: pause, target: {node: 1}}
  - {at: 240s, fault: host-loss, target: {node: 2}}
expect:
  - {metric: fail.count, min: 3, max: 3}
  - {metric: fail.min, min: 14.9s}
  - {metric: fail.max, max: 25.5s}
  - {state: covered, within: 27s, after: 60s}
  - {state: covered, within: 27s, after: 150s}
  - {state: covered, within: 27s, after: 240s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
