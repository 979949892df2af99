# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-labels: slow
# ctest-timeout: 900
# 1000 shards of one primary and one replica. 499 primaries (49.9 %) die at the same instant; their
# replicas must take over.
#
# T = 15s is the node timeout, D = min(T/30, 500ms) = 500ms the unit of election delays, K the
# number of dead primaries. All 501 voters left must suspect each victim and be heard by one node:
# 1.5 T until the last one suspects. A report lasts 2 T, and a voter that was heard too early must
# be heard once more, T: 4.5 T = 67.5s. Elections start within 2 D, and the shards follow each other
# at D/20: 2 D + K D/20 + 0.5s = 14s. Sum 81.5s.
#
# These limits are for detection by heartbeats. The faster failover of `gossamer` needs little over T.
#
# Fails with: R-2285
version: 1
name: primaries_50pct
about: 499 of 1000 primaries die at once; every replica must take over.
seed: 1
cluster:
  shards: 1000
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 150s
timeline:
  - {at: 60s, fault: kill, target: {role: primary, count: 499}}
expect:
  - {state: covered, within: 81.5s, after: 60s}
  - {state: converged, by: end}
  - {metric: primary-victims, min: 499, max: 499}
  - {metric: fail.min, min: 14.9s}
  - {metric: fail.max, max: 67.5s}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
