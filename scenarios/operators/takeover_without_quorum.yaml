# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen nodes in five shards of three over three zones. Zones a and b are lost, with the majority
# of the voters, so there is no FAIL and no election. An operator sends TAKEOVER to the remaining
# replicas in zone c. When the other zones are restored from their disks, zone c keeps the slots,
# because its epochs are newer.
#
# T = 5s. The takeover serves at once; nodes that return hear of it with their first answers, and
# primaries serve 2s after their start: 5s.
#
# Fails with: takeover-without-epoch
version: 1
name: takeover_without_quorum
about: TAKEOVER rescues a cluster that lost its quorum, and returning primaries become replicas.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 5s}
duration: 330s
timeline:
  - {at: 60s, for: 150s, fault: host-loss, target: {zone: [a, b]}}
  - {at: 90s, action: failover, target: {zone: c, role: replica}, mode: takeover}
expect:
  - {event: promoted, min: 4, max: 4}
  - {event: election-started, never: true}
  - {state: covered, within: 0.5s, after: 90s}
  - {event: became-replica, min: 4}
  - {state: ok, by: 220s}
  - {state: converged, by: end}
  - {invariant: all}
