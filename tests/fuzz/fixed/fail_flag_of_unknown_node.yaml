version: 1
name: fail_flag_of_unknown_node
about: 'quorum_fail: node 0 declared node 3 FAIL when 2 of 4 primaries had suspected it, not 3'
seed: 16001740
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 216s
timeline:
  - {at: 48s, for: 33.9s, fault: host-loss, target: {node: 0}}
  - {at: 67s, for: 38s, fault: partition, target: {node: 3}}
  - {at: 78s, action: add-node}
  - {at: 85.6s, action: rebalance, mode: atomic}
expect:
  - {invariant: quorum_fail}
