version: 1
name: replica_ahead_without_failover
about: 'sync_progress: a shard that could serve acknowledges no writes'
seed: 12000263
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true}
workload: {clients: 1, rate: 1, keys: 30, reads: 30%, persistence: aof-no, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: lists}}
duration: 43s
timeline:
  - {at: 4s, for: 4s, fault: disk-full, target: {node: 2}}
  - {at: 8s, for: 1s, fault: kill, target: {node: 2}}
expect:
  - {invariant: sync_progress}
