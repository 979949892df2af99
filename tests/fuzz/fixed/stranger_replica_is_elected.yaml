version: 1
name: stranger_replica_is_elected
about: 'kept_writes: a write is lost, as no node serves its key after all faults have ended; node 0 acknowledged it for key:25 at 0.143 s'
seed: 9103291
cpu: {preset: gossamer, scale: 2, cores_per_machine: 2, nodes_per_machine: 8}
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-manual-failover-timeout: 20s, cluster-node-timeout: 2s, cluster-replica-validity-factor: 0}
disk: {fsync: 20ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: all, server: {client-output-buffer-limit: replica 256kb 128kb 1, data-plane-stall-timeout: 500, sync-reads: confirmed, sync-replication: yes, sync-witnesses: 1}, mixed: {clients: 5, rate: 10, tags: 1, commands: [strings, lists, hashes, sets, sorted-sets, streams, keys, transactions, blocking, scan]}}
duration: 97s
timeline:
  - {at: 5s, procedure: ops, action: add-node, to_shard: 1}
  - {at: 5s, during: ops, for: 4.58s, fault: partition, target: {node: 4}}
  - {at: 5s, during: ops, delay: 4.538s, for: 1.038s, fault: host-loss, target: {node: 4}, address: new}
  - {at: 5s, during: ops, delay: 41ms, for: 1.141s, fault: partition, target: {role: primary, shard: 0, one: true}}
  - {at: [5s, 11s], during: ops, when: slots-changed, delay: 111ms, for: 217ms, fault: partition, target: {role: replica, shard: 1}}
  - {at: 5s, during: ops, delay: 1ms, for: 4.52s, fault: disk-full, target: {node: 6}}
  - {at: 5s, during: ops, delay: 4.404s, for: 850ms, fault: kill, target: {node: 6}, with_sync_conf: false}
  - {at: 5s, during: ops, delay: 5.339s, for: 3.183s, fault: partition, target: {node: 4}}
  - {at: 5s, during: ops, delay: 8.413s, for: 16ms, fault: host-loss, target: {node: 4}}
  - {at: [5s, 9s], during: ops, when: slots-changed, for: 15.656s, fault: partition, target: {node: [1, 4, 6]}}
  - {at: 5s, during: ops, delay: 9.452s, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 5s, during: ops, delay: 12.452s, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 4, 6]}, until: sync-ready, timeout: 26s}
  - {at: 5s, during: ops, delay: 1.323s, for: 2.514s, fault: partition, target: {node: 5}}
  - {at: [5s, 9s], during: ops, when: save, for: 8.224s, fault: partition, target: {node: [0, 3]}}
  - {at: 5s, during: ops, delay: 4.336s, action: failover, target: {role: replica, shard: 1, one: true}}
  - {at: 5s, during: ops, delay: 7.336s, action: failover, target: {role: replica, shard: 1, one: true}}
  - {at: 5s, during: ops, delay: 7.411s, for: 22.448s, fault: kill, target: {node: [0, 3]}}
  - {at: 5s, during: ops, delay: 10.411s, action: failover, target: {role: replica, shard: 1, one: true}}
  - {at: 5s, during: ops, delay: 13.411s, action: failover, target: {role: replica, shard: 1, one: true}}
  - {at: 5s, procedure: ops, action: replicate, target: {node: 6}, to: {role: primary, shard: 0}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3, 6]}, until: sync-ready, timeout: 26s}
  - {at: [5s, 9s], during: ops, when: config-epoch-changed, for: 3.048s, fault: kill, target: {node: [1, 4, 6]}}
  - {at: 5s, during: ops, delay: 143ms, for: 9.008s, fault: host-loss, target: {node: 6}, with_disk: false}
  - {at: 5s, during: ops, delay: 2.713s, action: rolling-restart, target: {node: 6}, failover_first: false, stop: kill, down: 215ms, with_disk: false}
  - {at: [5s, 11s], during: ops, when: election-won, delay: 8ms, for: 4.74s, fault: disk-stall, target: {one: true}}
  - {at: 5s, during: ops, delay: 71ms, for: 3.652s, fault: host-loss, target: {node: 6}}
  - {at: [5s, 9s], during: ops, when: save, for: 8.097s, fault: host-loss, target: {node: 1}}
  - {at: 5s, during: ops, delay: 3.071s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 5s, during: ops, delay: 6.071s, action: failover, target: {role: replica, shard: 0, one: true}}
expect:
  - {invariant: kept_writes}
