version: 1
name: successor_missed_first_slots
about: 'kept_writes: a write is lost, as no node serves its key after all faults have ended; node 1 acknowledged it for key:9 at 4.362 s'
seed: 7004630
cpu: redis-7
cluster:
  shards: 2
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-allow-reads-when-down: true, cluster-blacklist-ttl: 5s, cluster-link-sendbuf-limit: 1048576B, cluster-message-gossip-perc: 100, cluster-node-timeout: 1s, cluster-replica-validity-factor: 3, cluster-require-full-coverage: false}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-always, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, min-sync-replicas: 1, sync-reads: confirmed, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 3}, mixed: {clients: 5, rate: 10, tags: 6}}
duration: 57s
timeline:
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 1}, slots: 0-8191}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-3}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: [0-1, 3]}, to: {node: 2}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 2}, mode: atomic}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0-1, 3]}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 0}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: add-node, replicas: 1}
  - {at: 4s, procedure: ops, action: wait, target: {node: 4-5}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: [1, 3-5]}, until: cluster-ok, timeout: 20s}
  - {at: [4s, 6s], during: ops, when: config-epoch-changed, for: 3.592s, fault: kill, target: {node: 5}}
  - {at: 4s, during: ops, delay: 878ms, for: 8.608s, fault: kill, target: {node: 4-5}}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 2}, slots: 0-8191}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: [1, 3-5]}, until: cluster-ok, timeout: 20s}
expect:
  - {invariant: kept_writes}
