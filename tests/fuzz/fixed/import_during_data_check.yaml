version: 1
name: import_during_data_check
about: 'one_owner: node 2 and node 3 both serve slot 0 since 29.000 s'
seed: 20007095
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s}
duration: 62s
timeline:
  - {at: 22s, for: 2s, fault: partition, between: [{zone: a}, {zone: [b, c]}]}
  - {at: 23.4s, for: 1s, fault: partition, target: {node: 2}}
  - {at: 24s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, to: {role: primary, shard: 2, one: true}, slots: 0-9}
  - {at: 24s, for: 3s, fault: disk-full, target: {node: 2}}
  - {at: 25s, fault: host-loss, target: {node: 5}}
  - {at: 28s, for: 100ms, fault: host-loss, target: {node: 2}}
expect:
  - {invariant: one_owner}
