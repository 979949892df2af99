# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-labels: large
# ctest-timeout: 1200
# 1998 nodes in 666 shards of three. Ten per cent of all nodes (200) die at the same instant, about
# 67 of them primaries, but no shard loses its last node: every slot must be served again.
#
# T = 15 s, D = min(T / 30, 500 ms) = 500 ms, K = 67 dead primaries of S = 666. 600 of 666 voters
# are left and 334 are needed: the 55th percentile of the survivors' suspicions plus gossip, 1.6 T
# for most victims and 2 T = 30 s for the last. Elections then start D + up to D after FAIL, and the
# shards drain at about D / 20 each: 2 D + K D / 20 + 0.5 s = 3.2 s; two that collide repeat their
# round, within 6 D + 0.8 s.
#
# These limits are for detection by heartbeats. The faster failover of `gossamer` needs little over T.
#
# Fails with: R-2285
version: 1
name: ten_percent_2000
about: 10 % of 1998 nodes die at once; every shard has a survivor and must be served again.
seed: 42
cluster:
  shards: 666
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 150s
timeline:
  - {at: 60s, fault: kill, target: {percent: 10%, of: nodes, keep_one_per_shard: true}}
expect:
  - {state: covered, within: 36s, after: 60s}
  - {state: converged, by: end}
  - {metric: victims, min: 200, max: 200}
  - {metric: lost-shards, max: 0}
  - {metric: fail.min, min: 14.9s}
  - {metric: fail.p99, max: 30s}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
