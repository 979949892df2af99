version: 1
name: handover_pauses_other_slots
about: 'sync_progress: a shard that could serve acknowledges no writes; slot 2856 of node 0 since 4.088 s, and nothing has changed since 4.584 s: node 0 says "the shard 3450151789d0e12f3e59a0da767abf87d7e89c48 has not said whether it has taken 1 slots"'
seed: 5004278
cluster:
  shards: 3
  replicas_per_shard: 0
  hosts: [host-0, host-1, host-2, host-3, host-4]
  config: {cluster-election-delay: 50ms, cluster-manual-failover-timeout: 20s, cluster-message-gossip-perc: 100, cluster-migration-barrier: 0, cluster-node-timeout: 1s}
network: {latency: {p50: 300us, p99: 2ms}}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, server: {auto-aof-rewrite-min-size: 64kb, data-plane-stall-timeout: 500, maxmemory-policy: allkeys-random, repl-backlog-size: 16kb, sync-replication: yes}, mixed: {clients: 3, rate: 10, tags: 1, commands: [strings, sorted-sets, streams, keys, expiry, transactions, blocking, scan]}}
duration: 38s
timeline:
  - {at: [4s, 6s], during: ops, when: config-epoch-changed, for: 571ms, fault: kill, target: {node: 1}}
  - {at: 4s, during: ops, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 1, one: true}, slots: 0}
  - {at: 4s, during: ops, action: migrate-slots, target: {role: primary, shard: 1, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 0}
  - {at: 4s, during: ops, delay: 556ms, action: migrate-slots, target: {role: primary, shard: 2, one: true}, mode: atomic, to: {role: primary, shard: 1, one: true}, slots: 0}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 2}, mode: atomic, to: {role: primary, shard: 1}, slots: 10923-16383}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-2}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0-1}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 2}, mode: atomic}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0-1}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: config-set, target: {all: true}, config: {cluster-allow-replica-migration: false}}
  - {at: 4s, procedure: ops, action: add-node, to_shard: 0}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: failover, target: {node: 3}, until: primary, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 500ms, action: wait, target: {node: [0, 3]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 0}, mode: atomic}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: seats-moved, timeout: 20s}
expect:
  - {invariant: sync_progress}
