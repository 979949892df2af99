# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. The replica of shard 0 is replaced by a machine with an empty disk. The
# new node joins and starts replicating primary 0, which is killed during the full sync. The shard's
# only replica is now empty.
#
# Voters do not compare data, so the empty replica would win an election, and the old primary would
# return as its replica and lose all keys. However, a replica that has never synced counts as too
# stale and does not start an election. The shard stays down until its primary returns with all
# data. With cluster-replica-validity-factor 0, there is no staleness limit and the keys are lost.
#
# T = 2s. Sending the data takes 5s, of which 2s have passed. The primary is back at 72s and serves
# 2s after its start; ticks and answers take 0.5s: 2.5s.
#
# Fails with: data-age-ignored
version: 1
name: empty_replica
about: A replica that has no data yet does not take over, even if it is the only one.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-data-check-timeout: 15s}
duration: 150s
timeline:
  - {at: 20s, for: 10s, fault: host-loss, target: {node: 3}, with_disk: false}
  - {at: 35s, action: meet, target: {node: 3}, to: {node: 1}}
  - {at: 40s, action: replicate, target: {node: 3}, to: {node: 0}}
  - {at: 42s, for: 30s, fault: kill, target: {node: 0}}
expect:
  - {event: cant-failover, min: 1}
  - {event: election-started, never: true}
  - {event: promoted, never: true}
  - {state: ok, within: 2.5s, after: 72s}
  - {state: converged, by: end}
  - {invariant: all}
