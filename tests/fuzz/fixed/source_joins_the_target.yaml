version: 1
name: source_joins_the_target
about: 'one_primary: node 4 and node 6 are both primaries of one shard'
seed: 21007187
cluster:
  shards: 4
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s, cluster-replica-validity-factor: 0}
duration: 90s
timeline:
  - {at: 11s, for: 600ms, fault: disk-full, target: {role: primary, shard: 2, one: true}}
  - {at: 11s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, to: {role: primary, shard: 2, one: true}, slots: 0-4095}
  - {at: 11.1s, for: 4.3s, fault: partition, between: [{zone: a}, {zone: [b, c]}]}
  - {at: 12s, for: 8s, fault: partition, target: {zone: c}}
  - {at: 15s, action: failover, target: {node: 6}, mode: force}
expect:
  - {invariant: one_primary}
