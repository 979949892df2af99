version: 1
name: source_fails_over_before_claim
about: 'one_owner: node 1 and node 4 both serve slot 5461 since 23.605 s'
seed: 9000748
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: all, mixed: {clients: 2, rate: 10, tags: 1, commands: [lists, hashes, sorted-sets, expiry, scripts, wait]}}
duration: 63s
timeline:
  - {at: 5s, procedure: ops, action: command, target: {role: primary, shard: 0}, command: CLUSTER SYNC ENABLE, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {role: primary, shard: 1}, command: CLUSTER SYNC ENABLE, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {role: primary, shard: 2}, command: CLUSTER SYNC ENABLE, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 4]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [2, 5]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: edit-config, target: {all: true}, server: {sync-replication: yes}}
  - {at: 5s, procedure: ops, action: command, target: {node: 0-5}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: add-node, replicas: 1}
  - {at: 5s, procedure: ops, action: wait, target: {node: 6-7}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 3s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 3}, slots: 0-2729}
  - {at: 5s, procedure: ops, delay: 1s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 3}, mode: atomic, to: {role: primary, shard: 2}, slots: 0-2729}
  - {at: 5s, procedure: ops, delay: 1s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 26s}
  - {at: 5s, during: ops, delay: 10ms, for: 917ms, fault: disk-stall, target: {node: 2}}
  - {at: 5s, during: ops, delay: 862ms, for: 3ms, fault: host-loss, target: {node: 2}}
  - {at: [5s, 9s], during: ops, when: slots-changed, for: 8.789s, fault: kill, target: {node: 5}}
  - {at: 5s, during: ops, delay: 3.13s, action: failover, target: {role: replica, shard: 1, one: true}}
  - {at: 5s, during: ops, delay: 6.13s, action: failover, target: {role: replica, shard: 1, one: true}}
  - {at: 5s, during: ops, delay: 6.392s, for: 171ms, fault: partition, target: {node: 5}}
  - {at: 5s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 2}, slots: 5461-10922}
  - {at: 5s, procedure: ops, delay: 1s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 2}, slots: 2730-5460}
  - {at: 5s, procedure: ops, delay: 1s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {node: [0-2, 4-7]}, to: {node: 3}, command: CLUSTER CANREMOVE, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: remove-node, target: {node: 3}, mode: atomic, reset_first: true}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0-2, 4-7]}, until: seats-moved, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {node: [1-2, 4-7]}, to: {node: 0}, command: CLUSTER CANREMOVE, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: remove-node, target: {node: 0}, mode: atomic, reset_first: true}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1-2, 4-7]}, until: seats-moved, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {node: [1-2, 5-7]}, to: {node: 4}, command: CLUSTER CANREMOVE, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: remove-node, target: {node: 4}, mode: atomic, reset_first: true}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1-2, 5-7]}, until: seats-moved, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {node: [2, 5-7]}, to: {node: 1}, command: CLUSTER CANREMOVE, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: remove-node, target: {node: 1}, mode: atomic}
  - {at: 5s, procedure: ops, action: wait, target: {node: [2, 5-7]}, until: seats-moved, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {node: [2, 5-6]}, to: {node: 7}, command: CLUSTER CANREMOVE, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: remove-node, target: {node: 7}, mode: atomic, reset_first: true}
  - {at: 5s, procedure: ops, action: wait, target: {node: [2, 5-6]}, until: seats-moved, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [2, 5]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, action: remove-node, target: {node: 6}, mode: atomic, reset_first: true}
  - {at: 5s, procedure: ops, action: wait, target: {node: [2, 5]}, until: seats-moved, timeout: 26s}
expect:
  - {invariant: one_owner}
