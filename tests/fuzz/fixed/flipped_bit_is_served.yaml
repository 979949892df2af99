version: 1
name: flipped_bit_is_served
about: 'replica_data: a replica keeps a value with a flipped bit'
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 12, keys: 30, reads: 0%, timeout: 500ms, refresh_every: 2s, persistence: aof-always, server: {rdb-key-save-delay: 50000, sync-replication: yes}}
duration: 26s
timeline:
  - {at: 4s, fault: file-damage, target: {node: 3}, file: aof, damage: flip-bit}
  - {at: 7.9s, action: command, target: {shard: 0}, command: BGREWRITEAOF}
  - {at: [9s, 9.3s], action: restart, target: {node: 0}}
  - {at: [9s, 9.3s], action: restart, target: {node: 3}}
expect:
  - {invariant: all}
