version: 1
name: unreadable_base_of_full_sync
about: 'restored_data: the snapshot of a full sync is the base of the append-only file, although a disk error kept it from being loaded'
seed: 15
cpu: gossamer
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-blacklist-ttl: 20s, cluster-manual-failover-timeout: 20s, cluster-migration-barrier: 2, cluster-node-timeout: 2s, cluster-ping-interval: 1s, cluster-replica-no-failover: true}
network: {latency: {p50: 300us, p99: 2ms}, between_zones: {latency: 1ms}}
disk: {fsync: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, wait: 1, persistence: aof-everysec, server: {maxmemory: 16kb, rdb-key-save-delay: 1000, repl-diskless-sync: no}, mixed: {clients: 3, rate: 20, tags: 1, commands: [strings, sorted-sets, streams, transactions, scripts, wait, replica-reads, scan]}}
duration: 71s
timeline:
  - {at: 6.492s, for: 1.807s, fault: disk-error, target: {all: true}, probability: 1%, mode: read}
  - {at: 7.293s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 7.395s, for: 64ms, fault: host-loss, target: {all: true}}
  - {at: 8.298s, for: 149ms, fault: host-loss, target: {all: true}}
  - {at: 9.633s, action: failover, target: {role: replica, shard: 0, one: true}, mode: force}
  - {at: 9.697s, for: 17.264s, fault: disk-stall, target: {node: 3}}
  - {at: 11.437s, for: 1.754s, fault: disk-error, target: {all: true}, probability: 5%}
  - {at: 12.446s, for: 1.01s, fault: partition, target: {node: 3}}
expect:
  - {invariant: restored_data}
