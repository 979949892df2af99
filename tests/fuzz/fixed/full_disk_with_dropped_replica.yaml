version: 1
name: full_disk_with_dropped_replica
about: 'sync_progress: a shard that could serve acknowledges no writes'
seed: 1462
cluster:
  shards: 2
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
replication: {lag: 200ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, persistence: aof-no, server: {min-sync-replicas: 1, sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 29s
timeline:
  - {at: 4s, for: 100ms, fault: kill, target: {node: 3}}
  - {at: 4.3s, fault: disk-full, target: {node: 0}}
expect:
  - {invariant: sync_progress}
