# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards, 50ms apart. A primary's machine is about to be removed, so its replica
# receives CLUSTER FAILOVER. While it waits for votes, another tool sends it CLUSTER FAILOVER FORCE,
# which restarts the election in the next epoch. A voter that has just voted for this shard must
# vote again. Otherwise, the first election's votes arrive too late, the second gets none, and both
# failovers time out.
#
# T = 5s, and the one-way latency is L = 50ms. The primary's reply arrives after 2 L, so the first
# request is sent 0.1s after the command, and its votes return 2 L later. The second command comes
# in between, at 0.15s.
#
# Fails with: V-1305
version: 1
name: two_orders
about: A second CLUSTER FAILOVER during the first one does no harm.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
network:
  latency: 50ms
duration: 90s
timeline:
  - {at: 30s, action: failover, target: {node: 3}}
  - {at: 30.15s, action: failover, target: {node: 3}, mode: force}
expect:
  - {event: manual-failover-timed-out, never: true}
  - {event: promoted, min: 1, max: 1}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
