# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. Messages from primary 0 and its replicas take between 1ms and
# 2s, and because each pair of nodes has two connections, they can be reordered. An operator fails
# the shard over twice, so messages from before a role change arrive after newer ones. They carry an
# older epoch and are ignored entirely.
#
# T = 10s. Two failovers, 30s apart; each needs a few messages of up to 2s.
#
# Fails with: no-demotion
version: 1
name: reordered_demotion
about: Stale role claims that arrive late are ignored.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 10s, cluster-manual-failover-timeout: 20s}
duration: 240s
timeline:
  - {at: 60s, for: 80s, fault: delay, target: {shard: 0}, latency: [1ms, 2s]}
  - {at: 70s, action: failover, target: {node: 3}, mode: force}
  - {at: 100s, action: failover, target: {node: 0}, mode: force}
expect:
  - {event: promoted, min: 2, max: 2}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
