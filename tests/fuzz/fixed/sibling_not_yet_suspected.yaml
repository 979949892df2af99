version: 1
name: sibling_not_yet_suspected
about: 'promptness: node 8 migrates in spite of cluster-migration-barrier'
seed: 21000286
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b]
  config: {cluster-node-timeout: 15s}
network: {between_zones: {latency: 30ms}}
duration: 311s
timeline:
  - {at: 71s, fault: pause, target: {zone: b}}
expect:
  - {invariant: promptness}
