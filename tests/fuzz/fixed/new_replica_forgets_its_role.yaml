version: 1
name: fuzz_6288
about: 'restored_data: node 3 has started with a key of another node''s slot; it is {3560}:text'
seed: 6288
cluster:
  shards: 1
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s, cluster-replica-validity-factor: 0}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-no, server: {sync-reads: confirmed, sync-replication: yes}, mixed: {clients: 3, rate: 10, tags: 2}}
duration: 62s
timeline:
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: shutdown, target: {node: 0}}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: copy-disk, target: {node: 0}}
  - {at: 4s, procedure: ops, action: restart, target: {node: 0}}
  - {at: 4s, procedure: ops, delay: 4s, action: wait, target: {node: 0-2}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0-2}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: shutdown, target: {node: 0}}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: restart, target: {node: 0}, restore: data}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0-2}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0-2}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 2}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: host-loss, target: {node: 2}}
  - {at: 4s, procedure: ops, delay: 324ms, action: wait, target: {node: 2}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: add-node, to_shard: 0}
  - {at: 4s, procedure: ops, action: wait, target: {node: 3}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: [0-1, 3]}, to: {node: 2}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 2}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0-1, 3]}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0-1, 3]}, until: sync-ready, timeout: 20s}
  - {at: [4s, 6s], during: ops, when: save, for: 1.768s, fault: kill, target: {node: 0-3}}
  - {at: 4s, during: ops, delay: 12ms, for: 433ms, fault: host-loss, target: {shard: 0}}
  - {at: 4s, during: ops, delay: 12ms, for: 13.716s, fault: kill, target: {role: replica, shard: 0}}
  - {at: 4s, during: ops, delay: 167ms, for: 12.068s, fault: kill, target: {role: replica, shard: 0}}
expect:
  - {invariant: restored_data}
