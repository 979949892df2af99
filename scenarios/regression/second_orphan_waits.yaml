# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes. Primary 0 loses both replicas for too short a time for a migration, and later loses
# them for good. The delay of 5s begins anew; Valkey counts it from the first loss.
#
# Fails with: migration-at-once
version: 1
name: second_orphan_waits
about: A replica waits before it migrates to a primary that has been orphaned before.
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
duration: 120s
timeline:
  - {at: 15s, for: 4s, fault: kill, target: {shard: 0, role: replica}}
  - {at: 50s, fault: kill, target: {shard: 0, role: replica}}
expect:
  - {event: replica-migrated, min: 1, max: 1}
  - {invariant: promptness}
  - {invariant: all}
