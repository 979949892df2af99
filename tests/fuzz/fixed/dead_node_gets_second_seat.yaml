version: 1
name: fuzz_1000186
about: 'kept_writes: a write is lost, as no node serves its key after all faults have ended; node 1 acknowledged it for key:0 at 4.585 s'
seed: 1000188
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, timeout: 500ms, refresh_every: 500ms, server: {primaryauth: first, requirepass: first, sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: hashes}}
duration: 35s
timeline:
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 1}, slots: 0-8191}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-3}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: [0-1, 3]}, to: {node: 2}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 2}, mode: atomic}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0-1, 3]}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 0}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 3}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: host-loss, target: {node: 3}}
  - {at: 4s, procedure: ops, delay: 114ms, action: wait, target: {node: 3}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: add-node, to_shard: 1}
  - {at: 4s, procedure: ops, action: wait, target: {node: 4}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 4]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 3}, mode: atomic, reset_first: true}
expect:
  - {invariant: kept_writes}
