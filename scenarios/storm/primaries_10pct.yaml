# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-labels: slow
# ctest-timeout: 1200
# 1000 shards of one primary and one replica. 100 primaries (10 %) die, all at the same instant;
# their replicas must take over.
#
# T = 15 s, D = min(T / 30, 500 ms) = 500 ms, K = 100 dead primaries. 501 votes are needed and 900
# voters are left. 56 % of the survivors must suspect them: up to 2 T = 30 s until the last FAIL.
# Elections start within 2 D, and the shards drain at about D / 20 each: 2 D + K D / 20 + 0.5 s = 4
# s; two that collide repeat their round, within 6 D. Sum 37 s.
#
# These limits are for detection by heartbeats. The faster failover of `gossamer` needs little over T.
#
# Fails with: R-2285
version: 1
name: primaries_10pct
about: 100 of 1000 primaries die at once; every replica must take over.
seed: 1
cluster:
  shards: 1000
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 120s
timeline:
  - {at: 60s, fault: kill, target: {role: primary, count: 100}}
expect:
  - {state: covered, within: 37s, after: 60s}
  - {state: converged, by: end}
  - {metric: primary-victims, min: 100, max: 100}
  - {metric: fail.min, min: 14.9s}
  - {metric: fail.max, max: 30s}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
