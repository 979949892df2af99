# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-labels: slow
# ctest-timeout: 1200
# 1000 shards of one primary and one replica. One primary (0.1 %) dies and its replica must take
# over.
#
# T = 15s is the node timeout, D = min(T/30, 500ms) = 500ms the unit of election delays, K the
# number of dead primaries. Half of the voters must suspect it and be heard by one node: 1.5 T until
# the last one suspects, 0.4 T of gossip, 28.5s. One election: 2 D + 0.5s. Sum 30s.
#
# These limits are for detection by heartbeats. The faster failover of `gossamer` needs little over T.
#
# Fails with: R-2285
version: 1
name: primaries_0_1pct
about: 1 of 1000 primaries dies at once; every replica must take over.
seed: 1
cluster:
  shards: 1000
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 120s
timeline:
  - {at: 60s, fault: kill, target: {role: primary, count: 1}}
expect:
  - {state: covered, within: 30s, after: 60s}
  - {state: converged, by: end}
  - {metric: primary-victims, min: 1, max: 1}
  - {metric: fail.min, min: 14.9s}
  - {metric: fail.max, max: 28.5s}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
