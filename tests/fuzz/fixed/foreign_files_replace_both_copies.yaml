version: 1
name: foreign_files_replace_both_copies
about: 'kept_writes: the data files of another shard replace both copies'
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 12, keys: 30, reads: 0%, timeout: 500ms, refresh_every: 2s, persistence: aof-always, server: {sync-replication: yes}}
duration: 33s
timeline:
  - {at: 4s, fault: file-damage, target: {node: 0}, file: data, damage: swap, copy_of: 1}
  - {at: 8s, fault: host-loss, target: {shard: 0}}
  - {at: 8s, for: 1s, fault: host-loss, target: {shard: 1-2}}
  - {at: [9s, 9.3s], action: restart, target: {node: 0}}
  - {at: [16s, 17s], action: restart, target: {node: 3}}
expect:
  - {invariant: all}
