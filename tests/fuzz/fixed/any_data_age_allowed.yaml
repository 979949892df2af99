version: 1
name: any_data_age_allowed
about: 'needed_changes: node 8 is elected without the data of its shard'
seed: 1895
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s, cluster-replica-validity-factor: 0}
duration: 169s
timeline:
  - {at: 28s, action: add-node, to_shard: 1}
  - {at: 28s, action: remove-node, target: {node: 4}, mode: atomic}
  - {at: 31s, for: 21s, fault: kill, target: {node: 0}}
expect:
  - {invariant: needed_changes}
