version: 1
name: binary_minute
about: A minute with one failover, to measure --binary.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 5s}}
duration: 60s
timeline:
  - {at: [20s, 25s], fault: kill, target: {shard: 0, role: primary}}
