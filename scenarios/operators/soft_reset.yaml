# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. Primary 0 is soft reset, so it keeps its ID but claims no slots. The
# other nodes mark its slots as unclaimed but keep it as their last owner, so there is no automatic
# failover, although all views agree. After CLUSTER FAILOVER FORCE, its replica is elected and
# serves the slots, and the former primary becomes its replica.
#
# T = 2s. Request, votes and claim take three messages and a cron.
#
# Fails with: winner-without-quorum
version: 1
name: soft_reset
about: After a soft reset, a primary remains the last owner of its slots until its replica is forced to fail over.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 180s
timeline:
  - {at: 20s, action: reset, target: {node: 0}, mode: soft}
  - {at: 100s, action: failover, target: {node: 3}, mode: force}
expect:
  - {event: promoted, min: 1, max: 1}
  - {event: became-replica, min: 1, max: 1}
  - {event: fail-set, never: true}
  - {state: ok, within: 2s, after: 100s}
  - {state: converged, by: 90s}
  - {state: converged, by: end}
  - {invariant: all}
