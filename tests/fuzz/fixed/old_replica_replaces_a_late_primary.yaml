version: 1
name: old_replica_replaces_a_late_primary
about: 'kept_writes: a replica with old data files serves before its intact primary returns'
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 12, keys: 30, reads: 0%, timeout: 500ms, refresh_every: 2s, persistence: aof-always, server: {sync-replication: yes}}
duration: 50s
timeline:
  - {at: 4s, fault: file-damage, target: {node: 3}, file: data, damage: rollback}
  - {at: 8s, fault: kill, target: {shard: 0}}
  - {at: [9s, 9.3s], action: restart, target: {node: 3}}
  - {at: [33s, 34s], action: restart, target: {node: 0}}
expect:
  - {invariant: all}
