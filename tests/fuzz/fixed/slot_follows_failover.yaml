version: 1
name: slot_follows_failover
about: 'fresh_views: node 9 sees node 2 as a replica with slots'
seed: 9627
cluster:
  shards: 6
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
network: {latency: 5ms}
duration: 144s
timeline:
  - {at: 28.3s, for: 5s, fault: partition, target: {all: true}, shape: bridge}
  - {at: 33s, action: migrate-slots, target: {role: primary, shard: 4, one: true}, to: {role: primary, shard: 2, one: true}, slots: 10923}
  - {at: 33s, action: failover, target: {role: replica, shard: 2, one: true}}
expect:
  - {invariant: fresh_views}
