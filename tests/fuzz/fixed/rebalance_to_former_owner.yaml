version: 1
name: rebalance_to_former_owner
about: 'needed_changes: node 5 loses slots to node 2 without a migration'
seed: 13002321
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 220s
timeline:
  - {at: 63s, for: 18s, fault: pause, target: {node: 0}}
  - {at: 93s, for: 12s, fault: partition, target: {node: 2}}
  - {at: 101s, action: migrate-slots, target: {role: primary, shard: 1, one: true}, to: {role: primary, shard: 2, one: true}, slots: 5461-5560}
  - {at: 115s, action: rebalance, mode: atomic}
expect:
  - {invariant: needed_changes}
