version: 1
name: hanging_clients
about: Without a timeout, clients wait for a machine that has been replaced.
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
workload: {library: ioredis, rate: 200}
duration: 40s
timeline:
  - {at: 10s, fault: host-loss, target: {node: 0}}
