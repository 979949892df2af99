version: 1
name: valkey_successor_outbid
about: 'kept_writes: the write to key:89 at 6602 ms is lost, although a copy existed'
seed: 9107973
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
  nodes:
    - {target: {role: replica}, rules: valkey-8.0}
network: {latency: [100us, 300ms]}
replication: {lag: 500ms}
workload: {clients: 1, rate: 1, keys: 100, reads: 30%}
duration: 118s
timeline:
  - {at: 2s, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 3s, for: 4s, fault: partition, between: [{node: 4-5}, {node: 0-3}]}
expect:
  - {invariant: kept_writes}
