version: 1
name: fuzz_3208
about: 'operation_progress: a procedure does not finish in a calm cluster: node 5: CLUSTERDOWN This primary may not serve its shard yet; see sync_missing in INFO; add-node (restored data files, copy of node 3, replica of shard 0)'
seed: 3208
cluster:
  shards: 2
  replicas_per_shard: 1
  hosts: [host-0, host-1, host-2, host-3]
  config: {cluster-allow-replica-migration: false, cluster-manual-failover-timeout: 1s, cluster-node-timeout: 2s, cluster-replica-validity-factor: 0, cluster-require-full-coverage: false}
network: {vanished_address: refuse}
disk: {fsync: 20ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: aof-always, server: {sync-reads: confirmed, sync-replication: yes}, mixed: {clients: 4, rate: 10, tags: 1, commands: [sets, keys, expiry, transactions, wait]}}
duration: 76s
timeline:
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 2]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: 2}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, fault: host-loss, target: {node: 2}}
  - {at: 5s, procedure: ops, delay: 1.252s, action: wait, target: {node: 2}, until: stopped, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0-1, 3]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, action: remove-node, target: {node: 2}, mode: atomic}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0-1, 3]}, until: seats-moved, timeout: 26s}
  - {at: 5s, procedure: ops, action: add-node, to_shard: 0}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 4]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: copy-disk, target: {node: 3}}
  - {at: 5s, procedure: ops, action: add-node, restore: data, copy_of: 3, to_shard: 0}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 4-5]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: failover, target: {node: 5}, until: primary, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 500ms, action: wait, target: {node: [0, 4-5]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 4-5]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: copy-disk, target: {node: 1}}
  - {at: 5s, procedure: ops, action: add-node, restore: data, copy_of: 1, to_shard: 1}
  - {at: [5s, 9s], during: ops, when: save, for: 3.288s, fault: partition, target: {node: [1, 3, 6]}}
  - {at: 5s, during: ops, delay: 2.417s, for: 7.144s, fault: partition, target: {node: 1}}
  - {at: 5s, during: ops, delay: 9.455s, for: 142ms, fault: host-loss, target: {node: 1}}
  - {at: 5s, during: ops, delay: 2.417s, for: 1.934s, fault: delay, between: [{node: 1}, {node: [0, 3]}], latency: [1ms, 1s]}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 3, 6]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: failover, target: {node: 6}, until: primary, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 500ms, action: wait, target: {node: [1, 3, 6]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 3, 6]}, until: sync-ready, timeout: 26s}
  - {at: [5s, 9s], during: ops, when: slots-changed, for: 12.236s, fault: partition, target: {node: [1, 3, 6]}}
  - {at: 5s, during: ops, delay: 3s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 5s, during: ops, delay: 6s, action: failover, target: {role: replica, shard: 0, one: true}}
expect:
  - {invariant: operation_progress}
