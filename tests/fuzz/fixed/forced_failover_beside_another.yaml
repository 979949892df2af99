version: 1
name: forced_failover_beside_another
about: 'one_writer: node 3 serves 5461 slots for which node 0, which it replaced, still accepts writes'
seed: 14000612
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 125s
timeline:
  - {at: [32s, 38s], when: vote-granted, for: 7s, fault: delay, between: [{node: [0, 2]}, {node: [1, 3, 5]}], latency: 2s}
  - {at: 32.3s, action: failover, target: {role: replica, shard: 2, one: true}, mode: force}
expect:
  - {invariant: one_writer}
