version: 1
name: fuzz_1300000577
about: 'sync_progress: the only copy that can be reached has started from old data files'
seed: 1300000578
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, persistence: aof-everysec, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 35s
timeline:
  - {at: 1s, fault: file-damage, target: {node: 2}, file: aof, damage: rollback}
  - {at: 4s, fault: partition, target: {role: primary, shard: 0, one: true}}
  - {at: 10s, for: 1s, fault: kill, target: {node: 2}}
expect:
  - {invariant: sync_progress}
