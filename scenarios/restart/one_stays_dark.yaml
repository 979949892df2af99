# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards lose power at once. All machines return except that of primary 0. Its
# replica has not synced since it started, so its data counts as too old and it never starts an
# election. The shard stays down until the machine is repaired or an operator sends CLUSTER FAILOVER
# TAKEOVER. Redis 7.0.15 and Valkey 9.1 behave the same way:
#
#   gossamer-sim run scenarios/restart/one_stays_dark.yaml --real redis-server
#
# T = 2s. The others mark primary 0 FAIL within 1.7 T, and the replica logs once why it cannot fail
# over.
#
# Fails with: data-age-ignored
version: 1
name: one_stays_dark
about: After a power cut, a shard stays down if its primary never returns, even though its replica does.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 90s
timeline:
  - {at: 12s, fault: kill, target: {nodes: 0-5}}
  - {at: 17s, action: restart, target: {nodes: 1-5}}
expect:
  - {event: fail-set, about: victims, min: 1}
  - {event: cant-failover, min: 1}
  - {event: election-started, never: true}
  - {event: promoted, never: true}
  - {state: converged, by: end}
  - {invariant: all}
