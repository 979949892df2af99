# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-labels: slow
# ctest-timeout: 900
# 1000 shards of one primary and one replica. 330 primaries (33 %) die, all at the same instant;
# their replicas must take over.
#
# T = 15 s, D = min(T / 30, 500 ms) = 500 ms, K = 330 dead primaries. 501 votes are needed and 670
# voters are left. 75 % of the survivors must suspect them and be heard by one node: each round of
# forced pings takes T / 2, one more than for fewer dead, 2.2 T = 33 s until the last FAIL.
# Elections: 2 D + K D / 20 + 0.5 s = 9.75 s. Sum 42.75 s.
#
# These limits are for detection by heartbeats. The faster failover of `gossamer` needs little over T.
#
# Fails with: R-2285
version: 1
name: primaries_33pct
about: 330 of 1000 primaries die at once; every replica must take over.
seed: 1
cluster:
  shards: 1000
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 150s
timeline:
  - {at: 60s, fault: kill, target: {role: primary, count: 330}}
expect:
  - {state: covered, within: 42.75s, after: 60s}
  - {state: converged, by: end}
  - {metric: primary-victims, min: 330, max: 330}
  - {metric: fail.min, min: 14.9s}
  - {metric: fail.max, max: 33s}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
