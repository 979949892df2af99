version: 1
name: failover_during_data_check
about: 'kept_writes: the write to key:11 at 6195 ms is lost, although a copy existed'
seed: 232
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
replication: {lag: 200ms}
workload: {clients: 1, rate: 1, keys: 30, reads: 30%, mixed: {clients: 1, rate: 1, tags: 1, commands: lists}}
duration: 38s
timeline:
  - {at: 7s, for: 10s, fault: kill, target: {role: replica, shard: 0}}
  - {at: 10s, for: 1s, fault: kill, target: {node: 0}}
  - {at: 16s, action: rolling-restart, target: {shard: 0}}
expect:
  - {invariant: kept_writes}
