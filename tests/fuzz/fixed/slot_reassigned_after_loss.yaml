version: 1
name: fuzz_5349
about: 'kept_writes: a write is lost after a change of the slot''s owner; node 3 acknowledged it for key:28 at 8.314 s, and node 5 lacked it in the final read'
seed: 5349
cluster:
  shards: 3
  replicas_per_shard: 1
  hosts: [host-0, host-1, host-2]
  config: {cluster-blacklist-ttl: 5s, cluster-manual-failover-timeout: 20s, cluster-node-timeout: 2s, cluster-ping-interval: 1s, cluster-replica-validity-factor: 0, cluster-require-full-coverage: false}
  nodes:
    - {target: {node: 0-5}, rules: valkey-9.1}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-always, mixed: {clients: 5, rate: 10, tags: 6, commands: [strings, hashes, sets, streams, expiry, transactions, scripts, blocking, wait, replica-reads, scan]}}
duration: 72s
timeline:
  - {at: 5s, procedure: ops, action: rolling-restart, target: {node: 3}, down: 200ms, rules: gossamer}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: rolling-restart, target: {node: 4}, down: 200ms, rules: gossamer}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 4]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: rolling-restart, target: {node: 5}, down: 200ms, rules: gossamer}
  - {at: 5s, procedure: ops, action: wait, target: {node: [2, 5]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: failover, target: {node: 3}, until: primary, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 500ms, action: wait, target: {node: [0, 3]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: rolling-restart, target: {node: 0}, down: 200ms, rules: gossamer}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: failover, target: {node: 4}, until: primary, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 500ms, action: wait, target: {node: [1, 4]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, during: ops, delay: 5ms, for: 8.728s, fault: partition, target: {all: true}, shape: isolate}
  - {at: 5s, during: ops, delay: 5ms, for: 1ms, fault: host-loss, target: {role: primary, shard: 1, one: true}}
  - {at: [5s, 11s], during: ops, when: snapshot, delay: 10ms, action: failover, target: {role: replica, shard: 1, one: true}, mode: force}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 4]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: rolling-restart, target: {node: 1}, down: 200ms, rules: gossamer}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 4]}, until: link-up, timeout: 26s}
  - {at: 5s, during: ops, for: 1.758s, fault: partition, between: [{node: [1, 3, 5]}, {node: [0, 2, 4]}], mode: bus}
  - {at: 5s, during: ops, delay: 1.759s, for: 189ms, fault: partition, target: {node: 5}}
  - {at: 5s, procedure: ops, action: failover, target: {node: 5}, until: primary, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 500ms, action: wait, target: {node: [2, 5]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [2, 5]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: rolling-restart, target: {node: 2}, down: 200ms, rules: gossamer}
  - {at: 5s, procedure: ops, action: wait, target: {node: [2, 5]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, fault: host-loss, target: {node: [0, 3]}}
  - {at: 5s, procedure: ops, delay: 4s, action: wait, target: {node: [1-2, 4-5]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [1-2, 4-5]}, to: {node: 3}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [1-2, 4-5]}, to: {node: 0}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {role: primary, shard: 2}, command: CLUSTER ADDSLOTSRANGE 0 5460, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1-2, 4-5]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 14s, action: restart, target: {node: 3}}
expect:
  - {invariant: kept_writes}
