version: 1
name: partition
about: A primary and a replica of another shard are cut off, and later a link loses packets.
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 600s
timeline:
  - {at: 20s, for: 20s, fault: partition, target: {node: [0, 6]}}
  - {at: 500s, for: 20s, fault: loss, probability: 1%, between: [{node: 2}, {node: 3}]}
