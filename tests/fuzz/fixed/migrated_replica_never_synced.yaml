version: 1
name: migrated_replica_never_synced
about: 'kept_writes: the write to key:28 at 495 ms is lost, although a copy existed'
seed: 21009450
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s, cluster-replica-validity-factor: 0}
disk: {fsync: 200ms}
workload: {clients: 1, rate: 5, keys: 30, reads: 30%, value_size: 20000, persistence: aof-always, server: {rdb-key-save-delay: 20000}, mixed: {clients: 5, rate: 10, tags: 1, commands: lists}}
duration: 28s
timeline:
  - {at: 7s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, to: {role: primary, shard: 1, one: true}, slots: 0}
  - {at: 8.095s, for: 5ms, fault: partition, between: [{node: 0}, {node: 1}]}
  - {at: 9s, for: 12s, fault: kill, target: {role: replica, shard: 0}}
expect:
  - {invariant: kept_writes}
