version: 1
name: fuzz_1001780
about: 'owned_keys: node 5: a serving primary keeps keys of slot 10982, which belongs to another node'
seed: 1001780
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-message-gossip-perc: 100, cluster-node-timeout: 1s, cluster-ping-interval: 500ms, cluster-require-full-coverage: false}
network: {latency: {p50: 300us, p99: 2ms}, between_zones: {latency: 30ms}, vanished_address: refuse}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-no, min_replicas_to_write: 1, server: {min-sync-replicas: 1, rdb-key-save-delay: 20000, sync-reads: confirmed, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 3}, mixed: {clients: 2, rate: 10, tags: 2}}
duration: 63s
timeline:
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 0}, slots: 5461-10922}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-5}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: [0-3, 5]}, to: {node: 4}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 4}, mode: atomic}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0-3, 5]}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: [0, 2-3, 5]}, to: {node: 1}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 1}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 2-3, 5]}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 2}, command: CLUSTER SYNC DISABLE, until: sync-off, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [2, 5]}, until: sync-off, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 0}, command: CLUSTER SYNC DISABLE, until: sync-off, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3]}, until: sync-off, timeout: 20s}
  - {at: 4s, procedure: ops, action: edit-config, target: {all: true}, server: {sync-replication: no}}
  - {at: 4s, procedure: ops, action: rolling-restart, target: {node: 5}, down: 200ms}
  - {at: 4s, procedure: ops, action: wait, target: {node: [2, 5]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: rolling-restart, target: {node: 3}, down: 200ms}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: failover, target: {node: 5}, until: primary, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 500ms, action: wait, target: {node: [2, 5]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [2, 5]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: rolling-restart, target: {node: 2}, down: 200ms}
  - {at: 4s, procedure: ops, action: wait, target: {node: [2, 5]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: failover, target: {node: 3}, until: primary, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 500ms, action: wait, target: {node: [0, 3]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: rolling-restart, target: {node: 0}, down: 200ms}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: add-node, replicas: 1}
  - {at: 4s, procedure: ops, action: wait, target: {node: 6-7}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: [0, 2-3, 5-7]}, until: cluster-ok, timeout: 20s}
  - {at: [4s, 6s], during: ops, when: slots-changed, for: 4.354s, fault: host-loss, target: {node: [2, 5]}}
  - {at: 4s, during: ops, delay: 6.304s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 0}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 2}, mode: atomic, to: {role: primary, shard: 3}, slots: 10923-13652}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: [0, 2-3, 5-7]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, during: ops, action: failover, target: {node: 5}, mode: takeover}
expect:
  - {invariant: owned_keys}
