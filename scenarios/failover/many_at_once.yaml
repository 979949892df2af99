# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes in thirty shards. Ten primaries die at once. Each shard needs its own epoch, because a
# voter votes once per epoch. The replicas therefore start in the order of their shards, and the
# r-th waits r D longer.
#
# T = 15s, D = min(T/30, 500ms) = 500ms, K = 10. 20 voters are left and 16 are needed: four of five
# must suspect, and be heard by one node: 1.8 T = 27s. The first shard starts at once, the next ones
# move up as it is done: K D at most, but most of them are done before the last is FAIL; 2 D for the
# last, plus 0.5s for votes and cron ticks: 1.7 T + K D + 2 D + 0.5s = 32s. Few elections are lost:
# 18 in all.
#
# Fails with: V-1018
version: 1
name: many_at_once
about: Ten of thirty primaries die at once, and their replicas take turns.
seed: 1
cluster:
  shards: 30
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 180s
timeline:
  - {at: 60s, fault: kill, target: {role: primary, count: 10}}
expect:
  - {metric: fail.max, max: 27s}
  - {state: covered, within: 32s, after: 60s}
  - {metric: elections, max: 18}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
