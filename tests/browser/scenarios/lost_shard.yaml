version: 1
name: lost_shard
about: Shard 1 loses both of its nodes, and shard 0 its primary.
cluster:
  shards: 7
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
workload: {library: ioredis, rate: 200}
duration: 40s
timeline:
  - {at: 10s, fault: kill, target: {node: [0, 1, 8]}}
