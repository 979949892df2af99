# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty-six nodes in twelve shards of three: a third each of 8.0, 9.0 and 9.1, as a fleet that is
# upgraded zone by zone. A zone's network fails for a minute, then a manual failover is ordered for
# two of its nodes. Mixed versions understand each other's heartbeats, reports, votes and claims.
#
# T = 5s. 8 voters are left and 7 are needed: FAIL comes within 1.7 T = 8.5s. The slowest delays are
# those of 8.0: up to 2 D = 1s, and 1s more for the second replica, plus 0.5s for votes and cron
# ticks: 11s. (A round of 8.0 that is lost would wait 4 T = 20s; where votes take a millisecond that
# is rare.)
#
# Fails with: winner-without-quorum
version: 1
name: three_releases
about: Zones that run three different Valkey versions fail over to each other.
seed: 1
cluster:
  shards: 12
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 5s}
  nodes:
    - {target: {zone: a}, rules: valkey-8.0}
    - {target: {zone: b}, rules: valkey-9.0}
    - {target: {zone: c}, rules: valkey-9.1}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 240s
timeline:
  - {at: 60s, for: 60s, fault: partition, target: {zone: c}}
  - {at: 150s, action: failover, target: {shard: 0, role: replica, zone: c}}
  - {at: 155s, action: failover, target: {shard: 2, role: replica, zone: c}}
expect:
  - {state: covered, within: 11s, after: 60s}
  - {metric: elections-won, min: 4}
  - {event: manual-failover-timed-out, never: true}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
