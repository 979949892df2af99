version: 1
name: cold_copy_all_replicas_restart
about: 'kept_writes: a write is lost after a planned failover; node 0 acknowledged it for key:4 at 6.220 s, and node 3 lacked it at 18.476 s'
seed: 5004091
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b, c]
  hosts: [host-0, host-1, host-2, host-3, host-4]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
network: {vanished_address: refuse}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-always, mixed: {clients: 3, rate: 10, tags: 1}}
duration: 22s
timeline:
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: shutdown, target: {node: 0}}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: copy-disk, target: {node: 0}}
  - {at: 4s, during: ops, delay: 5ms, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 0}
  - {at: 4s, procedure: ops, action: restart, target: {node: 0}}
  - {at: 4s, procedure: ops, delay: 4s, action: wait, target: {node: [0, 3-4]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3-4]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: shutdown, target: {node: 0}}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: stopped, timeout: 20s}
  - {at: 4s, during: ops, delay: 266ms, for: 103ms, fault: host-loss, target: {node: 3-4}}
  - {at: 4s, procedure: ops, action: restart, target: {node: 0}, restore: disk}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3-4]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: failover, target: {node: 3}, until: primary, timeout: 20s}
expect:
  - {invariant: kept_writes}
