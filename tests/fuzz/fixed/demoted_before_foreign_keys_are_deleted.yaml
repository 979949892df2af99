version: 1
name: fuzz_4001143
about: 'owned_keys: node 4: a serving primary keeps keys of slot 0, which belongs to another node'
seed: 4001143
cpu: redis-7
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b, c]
  hosts: [host-0, host-1, host-2]
  config: {cluster-link-sendbuf-limit: 1048576B, cluster-migration-barrier: 2, cluster-node-timeout: 1s}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, wait: 1, persistence: aof-no, server: {maxmemory-policy: volatile-ttl, rdb-key-save-delay: 20000, save: 5 10}, mixed: {clients: 2, rate: 10, tags: 1}}
duration: 55s
timeline:
  - {at: 4s, procedure: ops, action: copy-disk, target: {node: 5}}
  - {at: 4s, procedure: ops, action: add-node, restore: disk, copy_of: 5, to_shard: 0}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3-4, 9]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: failover, target: {node: 9}, until: primary, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 500ms, action: wait, target: {node: [0, 3-4, 9]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3-4, 9]}, until: link-up, timeout: 20s}
  - {at: 4s, during: ops, delay: 2.207s, for: 9.48s, fault: kill, target: {node: 7}}
  - {at: [4s, 6s], during: ops, when: save, for: 5.042s, fault: kill, target: {node: 7}}
  - {at: 4s, during: ops, delay: 3.711s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 4s, during: ops, delay: 5.211s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 4s, procedure: ops, action: wait, target: {node: [2, 7-8]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 8}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: host-loss, target: {node: 8}}
  - {at: 4s, procedure: ops, delay: 1.782s, action: wait, target: {node: 8}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: add-node, to_shard: 2}
  - {at: 4s, procedure: ops, action: wait, target: {node: 10}, until: link-up, timeout: 20s}
  - {at: [4s, 6s], during: ops, when: save, for: 803ms, fault: partition, target: {node: 2}}
  - {at: 4s, procedure: ops, action: command, target: {node: [0-7, 9-10]}, to: {node: 8}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 8}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [2, 7, 10]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: copy-disk, target: {node: 0}}
  - {at: [4s, 7s], during: ops, when: snapshot, for: 8.248s, fault: clock-skew, target: {triggered: true}, offset: 30s}
  - {at: 4s, during: ops, delay: 295ms, action: migrate-slots, target: {role: primary, shard: 0, one: true}, to: {role: primary, shard: 2, one: true}, slots: 0}
  - {at: 4s, procedure: ops, delay: 4s, action: wait, target: {node: [0, 3-4, 9]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3-4, 9]}, until: link-up, timeout: 20s}
  - {at: 4s, during: ops, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 4s, during: ops, delay: 6ms, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 4s, during: ops, delay: 6ms, for: 83ms, fault: host-loss, target: {shard: 0}}
  - {at: 4s, during: ops, delay: 6ms, for: 80ms, fault: partition, between: [{zone: a}, {zone: [b, c]}]}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: shutdown, target: {node: 0}}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: restart, target: {node: 0}, restore: disk}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3-4, 9]}, until: link-up, timeout: 20s}
  - {at: 4s, during: ops, delay: 268ms, for: 1.074s, fault: pause, target: {node: 3}}
expect:
  - {invariant: owned_keys}
