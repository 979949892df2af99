# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes in four shards of three, 50ms apart. Shard 0 loses both of its replicas. Exactly one
# spare replica migrates to the orphaned primary, although all of them notice at about the same
# time.
#
# T = 5s. The replicas are FAIL within 1.7 T = 8.5s, the primary is then an orphan, and 5s later the
# replica with the smallest ID moves, with a tick of 100ms; views are sampled once per second: 15s.
#
# Fails with: migration-herd
version: 1
name: orphan
about: A primary that lost its replica gets one from a shard that has two.
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
network:
  latency: 50ms
duration: 180s
timeline:
  - {at: 60s, fault: kill, target: {shard: 0, role: replica}}
expect:
  - {event: replica-migrated, min: 1, max: 1}
  - {event: election-started, never: true}
  - {state: converged, within: 15s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
