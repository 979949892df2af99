# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes in six shards are restarted one after the other, as an upgrade does: a primary hands
# over to its replica first (CLUSTER FAILOVER), goes down for a second, comes back, and the next
# one follows. No slot is ever without its owner, no node is marked FAIL.
#
# T = 15s. A primary's turn takes a failover of 0.5s, 1s down, 2s until it is ok again; twelve of
# them well under 60s.
#
# Fails with: no-demotion
version: 1
name: rolling
about: A rolling restart with manual failovers leaves no slot unserved.
seed: 1
cluster:
  shards: 6
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 240s
timeline:
  - {at: 60s, action: rolling-restart, target: {all: true}}
expect:
  - {event: manual-failover-timed-out, never: true}
  - {event: became-replica, min: 6}
  - {event: fail-set, never: true}
  - {event: pfail-set, never: true}
  - {state: ok, by: 140s}
  - {state: converged, by: end}
  - {invariant: all}
