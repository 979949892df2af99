version: 1
name: migration_target_restarts_first
about: 'kept_writes: a write is lost after a change of the slot''s owner; node 1 acknowledged it for key:9 at 4.747 s, and node 6 lacked it in the final read'
seed: 9102769
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-always, mixed: {clients: 4, rate: 10, tags: 3}}
duration: 32s
timeline:
  - {at: 4s, during: ops, for: 4.136s, fault: partition, target: {node: 1}}
  - {at: 4s, during: ops, delay: 4.061s, for: 184ms, fault: kill, target: {node: 1}}
  - {at: 4s, procedure: ops, action: add-node, replicas: 1}
  - {at: [4s, 7s], during: ops, when: vote-granted, delay: 58ms, action: failover, target: {role: replica, shard: 3, one: true}}
  - {at: 4s, procedure: ops, action: wait, target: {node: 6-7}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 20s}
  - {at: 4s, during: ops, for: 116ms, fault: host-loss, target: {node: 6-7}}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 3}, slots: 5461-8191}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 20s}
expect:
  - {invariant: kept_writes}
