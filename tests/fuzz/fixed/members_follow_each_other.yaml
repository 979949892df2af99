version: 1
name: members_follow_each_other
about: 'kept_writes: the new primary starts from a nodes.conf that predates its promotion; the shard stays down'
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 12, keys: 30, reads: 0%, timeout: 500ms, refresh_every: 2s, persistence: none}
duration: 26s
timeline:
  - {at: 4s, fault: file-damage, target: {node: 3}, file: all, damage: rollback}
  - {at: 5s, action: failover, target: {node: 3}}
  - {at: 8s, fault: kill, target: {shard: 0}}
  - {at: [9s, 9.3s], action: restart, target: {node: 0}}
  - {at: [9s, 9.3s], action: restart, target: {node: 3}}
expect:
  - {invariant: all}
