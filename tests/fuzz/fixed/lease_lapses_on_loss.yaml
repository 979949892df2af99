version: 1
name: lease_lapses_on_loss
about: 'progress: a sound node does not serve: no-lease; node 4; node 0, node 1, node 3 and 1 more are a connected majority of the primaries, and nothing has changed since 14.800 s'
seed: 15683
cluster:
  shards: 6
  replicas_per_shard: 3
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-require-full-coverage: false}
network: {loss: 2%}
duration: 49s
timeline:
  - {at: 10.6s, for: 4.2s, fault: partition, between: [{node: 3}, {node: 15}, {node: 16}, {node: 17}]}
  - {at: 11.465s, action: failover, target: {role: replica, shard: 3, count: 2}}
  - {at: 12s, for: 1.016s, fault: shutdown, target: {node: 3}}
  - {at: 12.156s, fault: host-loss, target: {zone: c}}
expect:
  - {invariant: progress}
