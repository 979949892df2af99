# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# One wall clock gains a fifth of a second per second, and another loses as much, so each is 12s off
# after a minute. Gossiped timestamps from the fast clock are in the future and are ignored, and
# those from the slow clock look old. Failure detection uses the monotonic clocks and is unaffected.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T = 8.5s; the election takes 2 D, plus 0.5s for votes and
# cron ticks: 9.4s.
#
# Fails with: trust-the-future
version: 1
name: clock_drift
about: Wall clocks that drift apart do not affect failure detection.
seed: 1
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 240s
timeline:
  - {at: 30s, fault: clock-skew, target: {node: 7}, drift: 200ms}
  - {at: 30s, fault: clock-skew, target: {node: 8}, drift: -200ms}
  - {at: 150s, fault: kill, target: {node: 0}}
expect:
  - {metric: fail.max, max: 8.5s}
  - {state: covered, within: 9.4s, after: 150s}
  - {event: fail-set, about: live, never: true}
  - {state: converged, by: end}
  - {invariant: all}
