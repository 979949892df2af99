version: 1
name: failover_to_new_primary
about: 'promptness: a planned failover timed out in a healthy cluster; node 3'
seed: 9207336
cpu: gossamer
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 10s}
duration: 278s
timeline:
  - {at: [88s, 118s], when: became-replica, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 91s, action: failover, target: {role: replica, shard: 0, one: true}}
expect:
  - {invariant: promptness}
