version: 1
name: fuzz_700150
about: 'kept_writes: a write is lost, as no node serves its key after all faults have ended; node 1 acknowledged it for key:5 at 0.604 s'
seed: 700150
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b]
  hosts: [host-0, host-1, host-2, host-3]
  config: {cluster-node-timeout: 1s, cluster-replica-validity-factor: 0}
network: {latency: {p50: 300us, p99: 2ms}, between_zones: {latency: 1ms}}
disk: {fsync: 200ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: none, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, key-load-delay: 30000, maxmemory: 16kb, maxmemory-policy: allkeys-lru, min-sync-replicas: 1, sync-replica-timeout: 300, sync-replication: yes}, mixed: {clients: 5, rate: 10, tags: 1}}
duration: 42s
timeline:
  - {at: 4s, procedure: ops, action: copy-disk, target: {node: 2}}
  - {at: 4s, procedure: ops, action: add-node, restore: data, copy_of: 2, to_shard: 0}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3-4, 9]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: copy-disk, target: {node: 5}}
  - {at: 4s, procedure: ops, action: add-node, restore: disk, copy_of: 5, to_shard: 2}
  - {at: 4s, procedure: ops, action: wait, target: {node: [2, 7-8, 10]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: add-node, replicas: 1}
  - {at: 4s, procedure: ops, action: wait, target: {node: 11-12}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: 0-12}, until: cluster-ok, timeout: 20s}
  - {at: 4s, during: ops, delay: 442ms, for: 4.103s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 4s, procedure: ops, action: rebalance, mode: atomic}
expect:
  - {invariant: kept_writes}
