version: 1
name: elections_while_forming
about: 'epoch_owner: node 10 won epoch 10, which node 9 had won at 10.102 s'
seed: 9105156
cluster:
  shards: 8
  replicas_per_shard: 1
  start: meet
  zones: [a, b]
  config: {cluster-node-timeout: 3s}
duration: 102s
timeline:
  - {at: 1s, for: 3.2s, fault: kill, target: {role: primary}}
  - {at: 3s, for: 6s, fault: slice, target: {all: true}, shape: halves, latency: 20ms, size: 16}
  - {at: 9s, for: 2s, fault: loss, between: [{zone: a}, {zone: b}], probability: 80%}
expect:
  - {invariant: epoch_owner}
