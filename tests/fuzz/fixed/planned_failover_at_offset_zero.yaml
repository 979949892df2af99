# Valkey 9.1.2 fails this with --binary. After a restart from append-only files, both nodes have the
# replication offset 0, so CLUSTER FAILOVER promotes the replica before it has synced.
version: 1
name: planned_failover_at_offset_zero
about: 'kept_writes: a planned failover just after a restart loses what the replica has missed'
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 3s}}
workload: {clients: 2, rate: 20, keys: 30, reads: 0%, persistence: aof-always}
duration: 25s
timeline:
  - {at: 6s, for: 4s, fault: kill, target: {node: 3}}
  - {at: 10s, action: restart, target: {node: 0}}
  - {at: 11s, action: failover, target: {node: 3}}
expect:
  - {invariant: kept_writes}
