# A partition keeps the record that adds node 4 from it and from all seats that it reaches, so it must not take over.
version: 1
name: added_copy_is_cut_off
seed: 38018667
cluster:
  shards: 4
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-allow-replica-migration: false, cluster-election-delay: 50ms, cluster-node-timeout: 1s, cluster-ping-interval: 1s, cluster-replica-validity-factor: 1, cluster-require-full-coverage: false}
network: {latency: 5ms, between_zones: {latency: 1ms}}
disk: {fsync: 200ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, value_size: 20000, timeout: 500ms, refresh_every: 500ms, persistence: none, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, key-load-delay: 30000, no-appendfsync-on-rewrite: yes, sync-reads: confirmed, sync-replication: yes, sync-witnesses: 3}, mixed: {clients: 5, rate: 20, tags: 1}}
duration: 58s
timeline:
  - {at: 4.575s, for: 4.556s, fault: partition, target: {role: replica, shard: 0}}
  - {at: 5.044s, action: failover, target: {node: 0}, mode: takeover}
  - {at: 5.044s, for: 1.002s, fault: partition, target: {node: 4}}
  - {at: 6.046s, action: failover, target: {node: 4}, mode: takeover}
  - {at: 6.046s, for: 481ms, fault: partition, target: {node: 0}}
  - {at: 6.527s, action: failover, target: {node: 4}, mode: takeover}
  - {at: 6.527s, for: 843ms, fault: partition, target: {node: 0}}
  - {at: 7.007s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 1, one: true}, slots: 0}
  - {at: 10.969s, fault: partition, target: {count: 3}}
  - {at: 14.744s, fault: partition, target: {zone: a}}
  - {at: 14.958s, for: 4.363s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 19.793s, for: 50ms, fault: partition, between: [{node: 6}, {node: 0-1}]}
expect:
  - {invariant: sync_progress}
