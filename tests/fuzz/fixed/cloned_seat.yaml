version: 1
name: fuzz_3617
about: 'sync_rules: node 1: a record is confirmed although no majority has stored it in its term'
seed: 3617
cluster:
  shards: 3
  replicas_per_shard: 0
  zones: [a, b]
  hosts: [host-0, host-1, host-2, host-3]
  config: {cluster-allow-replica-migration: false, cluster-migration-barrier: 0, cluster-node-timeout: 1s, cluster-require-full-coverage: false}
disk: {fsync: 20ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: none, server: {sync-replica-timeout: 3000, sync-replication: yes}, mixed: {clients: 3, rate: 10, tags: 6}}
duration: 46s
timeline:
  - {at: 4s, procedure: ops, action: add-node, replicas: 1}
  - {at: 4s, procedure: ops, action: wait, target: {node: 3-4}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: 0-4}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 3}, slots: 5461-8191}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-4}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: copy-disk, target: {node: 4}}
  - {at: 4s, procedure: ops, action: add-node, restore: disk, copy_of: 4, to_shard: 0}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 5]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: failover, target: {node: 5}, until: primary, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 500ms, action: wait, target: {node: [0, 5]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 5]}, until: sync-ready, timeout: 20s}
  - {at: 4s, during: ops, delay: 22ms, for: 1.69s, fault: kill, target: {node: 3}}
  - {at: 4s, during: ops, delay: 22ms, for: 4ms, fault: host-loss, target: {node: 0}}
  - {at: 4s, during: ops, delay: 22ms, for: 4.136s, fault: host-loss, target: {one: true}}
  - {at: 4s, during: ops, delay: 133ms, for: 4.556s, fault: disk-stall, target: {host: host-0}}
  - {at: 4s, procedure: ops, action: add-node, to_shard: 3}
  - {at: 4s, procedure: ops, action: wait, target: {node: [3-4, 6]}, until: sync-ready, timeout: 20s}
  - {at: 4s, during: ops, for: 358ms, fault: host-loss, target: {node: 1}}
  - {at: 4s, during: ops, delay: 32ms, for: 92ms, fault: kill, target: {node: 1}}
  - {at: 4s, procedure: ops, action: replicate, target: {node: 6}, to: {role: primary, shard: 1}, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 6]}, until: sync-ready, timeout: 20s}
expect:
  - {invariant: sync_rules}
