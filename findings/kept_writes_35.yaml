version: 1
name: fuzz_35
about: 'kept_writes: a write is lost, as no node serves its key after all faults have ended; node 2 acknowledged it for key:23 at 0.073 s'
seed: 35
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-blacklist-ttl: 20s, cluster-manual-failover-timeout: 1s, cluster-migration-barrier: 0, cluster-node-timeout: 1s, cluster-require-full-coverage: false}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-always, server: {data-plane-stall-timeout: 500, no-appendfsync-on-rewrite: yes, repl-backlog-size: 16kb, repl-timeout: 12, replica-serve-stale-data: no, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 1}, mixed: {clients: 3, rate: 20, tags: 2}}
duration: 34s
timeline:
  - {at: 1s, fault: clock-skew, target: {node: 0}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 1}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 2}, drift: -4.9ms, mode: monotonic}
  - {at: 4.652s, fault: disk-full, target: {node: 2}}
  - {at: 7.652s, for: 939ms, fault: partition, between: [{node: 0}, {node: 1}]}
  - {at: 7.81s, action: migrate-slots, target: {role: primary, shard: 1, one: true}, mode: atomic, to: {role: primary, shard: 0, one: true}, slots: 5500}
  - {at: 9.843s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 5500}
expect:
  - {invariant: kept_writes}
