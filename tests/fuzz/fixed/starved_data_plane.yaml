version: 1
name: starved_data_plane
about: 'kept_writes: the write to key:0 at 3623 ms is lost, although a copy existed'
seed: 5042
cpu: redis-7
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
disk: {fsync: 200ms}
replication: {lag: 500ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%}
duration: 206s
timeline:
  - {at: 88.3s, for: 3s, fault: kill, target: {node: 0}}
  - {at: 93.7s, fault: disk-full, target: {node: 0}}
  - {at: 95s, for: 5ms, fault: blackhole, target: {all: true}, shape: isolate}
expect:
  - {invariant: kept_writes}
