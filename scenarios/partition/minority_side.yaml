# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen nodes in five shards of three, over three zones. One zone is partitioned, with one primary
# and replicas of the other shards. The majority replaces that primary. The minority cannot mark any
# node FAIL or elect a replica.
#
# T = 5s, D = 167ms. In the majority FAIL comes within 1.7 T = 8.5s and the second replica starts
# within 4 D, plus 0.5s for votes and cron ticks, as much again for messages that cross: 10s. The
# partition lasts 8 T; after the heal all nodes are in one cluster within another 8 T.
#
# Fails with: quorum-of-the-living
version: 1
name: minority_side
about: The minority side of a partition holds no election, and follows the majority afterwards.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 5s}
network:
  latency: {p50: 300us, p99: 2ms}
  between_zones: {latency: {p50: 800us, p99: 3ms}}
duration: 200s
timeline:
  - {at: 60s, for: 40s, fault: partition, target: {zone: c}}
expect:
  - {state: covered, within: 10s, after: 60s}
  - {metric: elections-won, min: 1, max: 1}
  - {event: became-replica, min: 1}
  - {state: ok, by: 140s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
