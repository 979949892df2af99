# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Shard 2 loses both replicas permanently, and a replica of another shard migrates to it. The
# primary dies before the full sync, which Redis and Valkey delay by five seconds by default, so the
# new replica still has its old shard's data. If it were elected, the primary would return as its
# replica and all keys of the shard would be lost. It must not start an election; the shard recovers
# when its primary returns.
#
# T = 5s. The replicas are FAIL at 40s + 1.7 T at the latest, and a replica migrates 5s later.
#
# On a real kernel with Redis 7.0 and 8, Valkey 8.0 and 9.1, 7 nodes, T = 1.5 s: three seconds after
# the kill, the cluster was ok without a third of its 3000 keys.
#
# Fails with: foreign-data-elected
version: 1
name: foreign_heir
about: A replica that has just migrated to a shard is not elected without that shard's data.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s, cluster-data-check-timeout: 15s}
workload: {clients: 10, rate: 200, persistence: all, server: {repl-diskless-sync-delay: 5}}
duration: 120s
timeline:
  - {at: 30s, fault: kill, target: {role: replica, shard: 2}}
  - {at: 44s, for: 20s, fault: kill, target: {node: 2}}
expect:
  - {event: replica-migrated, min: 1}
  - {event: promoted, never: true}
  - {metric: client-lost-writes, max: 0}
  - {state: covered, by: end}
  - {invariant: all}
