# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes in four shards of three. Both replicas of shard 0 restart, and return just after they
# were marked FAIL. An orphaned primary is given 5s for its own replicas to return, so no replica
# migrates.
#
# T = 5s. FAIL comes after T to 1.7 T = 8.5s; the replicas are back after 9s and are taken back
# with their first answers, within T/5 = 1s: less than 5s after FAIL could be set at the earliest.
#
# Fails with: migration-at-once
version: 1
name: orphan_for_a_moment
about: No replica migrates to a primary whose own replicas return quickly.
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 60s, for: 9s, fault: kill, target: {shard: 0, role: replica}}
expect:
  - {event: fail-set, about: victims, min: 2}
  - {event: replica-migrated, never: true}
  - {state: converged, by: end}
  - {invariant: all}
