version: 1
name: record_of_replaced_primary
about: 'sync_rules: node 1: a term has been won twice'
seed: 124
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, timeout: 500ms, refresh_every: 500ms, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: lists}}
duration: 35s
timeline:
  - {at: 9s, for: 16s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 12s, action: restart, target: {node: 1}, address: new, with_sync_conf: false}
expect:
  - {invariant: sync_rules}
