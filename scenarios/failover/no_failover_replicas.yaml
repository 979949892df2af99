# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards over three zones. Zone c is remote, so its replicas have
# cluster-replica-no-failover set. A shard loses its primary and its replica in zones a and b. The
# last replica, in zone c, waits until an operator forces a failover.
#
# T = 5s, D = 167ms. The command comes 30s = 6 T after the failures, long after the FAIL. FORCE
# starts immediately, and votes, two fsyncs and cron ticks take 0.5s.
#
# Fails with: no-failover-ignored
version: 1
name: no_failover_replicas
about: A replica that may not fail over waits for an operator.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 5s}
  nodes:
    - {target: {role: replica, zone: c}, config: {cluster-replica-no-failover: true}}
duration: 180s
timeline:
  - {at: 60s, fault: kill, target: {shard: 0, zone: [a, b]}}
  - {at: 90s, action: failover, target: {shard: 0, zone: c}, mode: force}
expect:
  - {metric: outage.min, min: 30s}
  - {metric: elections, min: 1, max: 1}
  - {event: election-won, min: 1, max: 1}
  - {state: covered, within: 0.5s, after: 90s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
