version: 1
name: successor_leaves_its_shard
about: 'lost_writes: node 3 serves without 19000 ms of writes to node 0, and was at most 3500 ms behind it'
seed: 14001001
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 3s}
replication: {write_rate: 100kB/s, lag: 500ms}
data: {size_per_shard: 1MB, migrate_speed: 50MB/s, backlog: 16KiB}
duration: 166s
timeline:
  - {at: 19s, fault: pause, target: {role: primary, one: true}}
  - {at: 45s, action: remove-node, target: {shard: 0}, mode: atomic}
  - {at: 46s, for: 1ms, fault: reorder, between: [{node: 0}, {node: 1}], latency: 1s, probability: 30%}
expect:
  - {invariant: lost_writes}
