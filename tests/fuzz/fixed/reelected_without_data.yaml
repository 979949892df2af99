version: 1
name: reelected_without_data
about: 'kept_writes: the write to key:7 at 1203 ms is lost, although a copy existed'
seed: 20004132
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-node-timeout: 1s}
disk: {fsync: 200ms}
workload: {clients: 1, rate: 1, keys: 100, reads: 30%}
duration: 63s
timeline:
  - {at: 15.7s, for: 1s, fault: partition, target: {role: primary, shard: 2, one: true}}
  - {at: 17s, for: 3s, fault: partition, target: {role: primary, shard: 0, one: true}}
  - {at: 20.2s, for: 1s, fault: kill, target: {node: 5}}
  - {at: 24s, fault: host-loss, target: {zone: a}}
expect:
  - {invariant: kept_writes}
