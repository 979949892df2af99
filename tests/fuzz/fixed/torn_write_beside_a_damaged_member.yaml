version: 1
name: torn_write_beside_a_damaged_member
about: 'kept_writes: the primary is killed during a write and its replica has lost its data files; the shard stays down'
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 12, keys: 30, reads: 0%, timeout: 500ms, refresh_every: 2s, persistence: aof-always, server: {sync-replication: yes}}
duration: 26s
timeline:
  - {at: 4s, fault: file-damage, target: {node: 3}, file: data, damage: delete}
  - {at: 7.9s, fault: kill, target: {shard: 0}, torn_write: true}
  - {at: [9s, 9.3s], action: restart, target: {node: 0}}
  - {at: [9s, 9.3s], action: restart, target: {node: 3}}
expect:
  - {invariant: all}
