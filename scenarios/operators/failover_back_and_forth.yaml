# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. An operator fails a shard over three times, five seconds apart. A vote
# for a shard must not block the next one.
#
# T = 15s. Each failover takes one exchange with the primary and one round of votes: 0.5s. All
# three are done within T.
#
# Fails with: V-1305
version: 1
name: failover_back_and_forth
about: Three manual failovers of one shard within a node timeout all succeed.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 180s
timeline:
  - {at: 60s, action: failover, target: {shard: 0, role: replica}}
  - {at: 65s, action: failover, target: {shard: 0, role: replica}}
  - {at: 70s, action: failover, target: {shard: 0, role: replica}}
expect:
  - {event: election-won, min: 3, max: 3}
  - {event: manual-failover-timed-out, never: true}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
