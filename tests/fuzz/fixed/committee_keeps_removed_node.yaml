# A cluster shrinks to two nodes. The seat of the removed node has to go before that of the replica.
version: 1
name: committee_keeps_removed_node
about: 'sync_rules: node 1: a primary proposes a committee of which no majority responds'
seed: 250
cluster:
  shards: 2
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-election-delay: 50ms, cluster-node-timeout: 1s, cluster-require-full-coverage: false}
network: {vanished_address: refuse}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, wait: 1, persistence: none, server: {data-plane-stall-timeout: 500, sync-replica-timeout: 300, sync-replication: yes}, mixed: {clients: 5, rate: 10, tags: 3, commands: [strings, sets, sorted-sets, streams, expiry, transactions, scripts]}}
duration: 34s
timeline:
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 1}, slots: 0-8191}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-3}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0-1, 3]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 2}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0-1, 3]}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 0}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: seats-moved, timeout: 20s}
expect: [{invariant: operation_progress}]
