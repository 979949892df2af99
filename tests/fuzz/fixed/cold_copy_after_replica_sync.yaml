version: 1
name: fuzz_5261
about: 'kept_writes: a write is lost after a restart; node 0 acknowledged it for key:4 at 7.384 s, and node 0 lacked it at 33.412 s'
seed: 5261
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b]
  config: {cluster-link-sendbuf-limit: 1048576B, cluster-message-gossip-perc: 30, cluster-node-timeout: 2s, cluster-ping-interval: 500ms, cluster-replica-validity-factor: 3}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-always, mixed: {clients: 4, rate: 10, tags: 6}}
duration: 47s
timeline:
  - {at: 5s, during: ops, delay: 120ms, for: 14.816s, fault: kill, target: {node: [0, 3-4]}}
  - {at: 5s, during: ops, delay: 3.12s, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 5s, during: ops, delay: 6.12s, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 5s, procedure: ops, action: wait, target: {node: 0}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, fault: shutdown, target: {node: 0}}
  - {at: 5s, procedure: ops, action: wait, target: {node: 0}, until: stopped, timeout: 26s}
  - {at: 5s, procedure: ops, action: copy-disk, target: {node: 0}}
  - {at: 5s, procedure: ops, action: restart, target: {node: 0}}
  - {at: 5s, procedure: ops, delay: 4s, action: wait, target: {node: [0, 3-4]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3-4]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: restart, target: {node: 0}, restore: disk}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3-4]}, until: link-up, timeout: 26s}
  - {at: 5s, procedure: ops, action: edit-config, target: {all: true}, server: {sync-replication: yes}}
  - {at: 5s, procedure: ops, action: command, target: {node: 0-8}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3-4]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 5-6]}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [2, 7-8]}, until: sync-ready, timeout: 26s}
expect:
  - {invariant: kept_writes}
