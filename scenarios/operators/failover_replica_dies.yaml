# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. A replica starts a manual failover and is paused just after its primary
# has paused writes. The primary gives up after 5s and serves again, so a manual failover never
# blocks a shard for longer.
#
# T = 15s. cluster-manual-failover-timeout is 5s. The replica is back after 30s and follows as
# before.
#
# Fails with: failover-never-ends
version: 1
name: failover_replica_dies
about: A primary resumes writes five seconds after its replica stops responding during a manual failover.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: 20ms
duration: 200s
timeline:
  - {at: 60s, action: failover, target: {node: 3}}
  - {at: 60.03s, for: 40s, fault: kill, target: {node: 3}}
expect:
  - {event: manual-failover-started, min: 2}
  - {event: manual-failover-timed-out, min: 1}
  - {event: promoted, never: true}
  - {state: converged, by: end}
  - {invariant: all}
