# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes in four shards of three, with cluster-migration-barrier 2, so each primary must keep
# two replicas. Shard 0 loses both of its replicas, and no shard has one to spare.
#
# T = 5s. FAIL comes within 1.7 T, so the primary has been orphaned for more than 5s after 14s. No
# replica migrates in the remaining minute.
#
# Fails with: barrier-ignored
version: 1
name: barrier
about: Replicas stay where the migration barrier needs them.
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s, cluster-migration-barrier: 2}
duration: 150s
timeline:
  - {at: 60s, fault: kill, target: {shard: 0, role: replica}}
expect:
  - {event: fail-set, about: victims, min: 2}
  - {event: replica-migrated, never: true}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
