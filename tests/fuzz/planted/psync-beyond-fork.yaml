version: 1
name: fuzz_23
about: 'replica_data: node 2 is out of sync; the primary sent $1, which this build does not support'
seed: 23
rules: {base: gossamer, bugs: psync-beyond-fork}
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
network: {latency: [200us, 40ms]}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, server: {aof-use-rdb-preamble: no, auto-aof-rewrite-min-size: 64kb, data-plane-stall-timeout: 500, rdb-key-save-delay: 20000, shutdown-timeout: 0}, mixed: {clients: 4, rate: 60, tags: 2, commands: [strings, lists, sets, keys, expiry, blocking, wait, replica-reads, scan]}}
duration: 19s
timeline:
  - {at: 3s, for: 191ms, fault: stall, target: {node: 0}, mode: bus}
  - {at: 4.78s, for: 4.02s, fault: reorder, target: {shard: 0}, direction: from, latency: 1s, probability: 80%}
  - {at: 6.073s, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 2}, slots: 5500}
  - {at: 6.14s, for: 2.006s, fault: disk-stall, target: {node: 3}}
  - {at: 6.43s, for: 90ms, fault: bandwidth, target: {shard: 0}, rate: 125kB/s}
  - {at: 8.17s, for: 3.9s, fault: partition, target: {node: 2}}
  - {at: 8.205s, for: 672ms, fault: stall, target: {node: 1}}
expect:
  - {invariant: replica_data}
