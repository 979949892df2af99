version: 1
name: primary_returns_after_accepted_loss
about: 'linearizable: a read is stale'
seed: 11000056
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 30, reads: 30%, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: lists}}
duration: 23s
timeline:
  - {at: 12s, for: 4s, fault: partition, target: {role: primary}}
  - {at: 14s, action: command, target: {node: 4}, command: CLUSTER FAILOVER ACCEPT-LOSS}
expect:
  - {invariant: linearizable}
