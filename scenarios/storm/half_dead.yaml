# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-labels: slow
# ctest-timeout: 900
# 1000 shards of one primary and one replica. 500 primaries die at once, which leaves 500 voters
# where 501 are needed. No node can be marked FAIL or elected, and the report says so: 500 of 501
# voting primaries.
#
# No bound depends on time. 60 s after the fault are 4 T, twice the life of a failure report.
#
# Fails with: quorum-of-the-living
version: 1
name: half_dead
about: 500 of 1000 primaries die; without a quorum nothing may be decided.
seed: 1
cluster:
  shards: 1000
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 120s
timeline:
  - {at: 60s, fault: kill, target: {role: primary, count: 500}}
expect:
  - {event: fail-set, never: true}
  - {event: election-won, never: true}
  - {event: promoted, never: true}
  - {metric: live-voters, min: 500, max: 500}
  - {metric: quorum, min: 501, max: 501}
  - {event: pfail-set, about: live, never: true}
  - {invariant: all}
