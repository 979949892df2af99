version: 1
name: fuzz_1001955
about: 'sync_rules: node 3: a primary proposes a committee of which no majority responds'
seed: 1001956
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
disk: {fsync: 200ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: aof-always, server: {auto-aof-rewrite-min-size: 4kb, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 1}, mixed: {clients: 5, rate: 10, tags: 3, commands: lists}}
duration: 37s
timeline:
  - {at: 5s, procedure: ops, action: config-set, target: {all: true}, config: {cluster-allow-replica-migration: false}}
  - {at: 5s, procedure: ops, action: add-node, to_shard: 0}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: failover, target: {node: 3}, until: primary, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 500ms, action: wait, target: {node: [0, 3]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: 1-3}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, action: remove-node, target: {node: 0}, mode: atomic, reset_first: true}
expect:
  - {invariant: sync_rules}
