version: 1
name: fuzz_13
about: 'restored_data: after a power loss, the append-only file of node 3 has data that are older than promised; {3560}:hash is hash [f2=v11] instead of nothing, despite an fsync that ended at 5.602 s'
seed: 13
rules: {base: gossamer, bugs: old-fsync-counts}
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-blacklist-ttl: 5s, cluster-node-timeout: 1s, cluster-require-full-coverage: false}
replication: {lag: 200ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: all, server: {rdb-key-save-delay: 1000, repl-diskless-load: flush-before-load, replica-serve-stale-data: no}, mixed: {clients: 5, rate: 20, tags: 2, commands: [lists, sorted-sets, streams, expiry, wait, scan]}}
duration: 28s
timeline:
  - {at: 4.271s, for: 4.599s, fault: disk-full, target: {node: 0}}
  - {at: 4.28s, action: restart, target: {role: primary}}
  - {at: 5.2s, for: 910ms, fault: slice, between: [{node: [1-2, 6, 8]}, {node: [0, 3-5, 7]}], direction: to, latency: 1ms, size: 16}
  - {at: 10.22s, for: 1.12s, fault: kill, target: {count: 4}}
  - {at: 10.267s, for: 5.548s, fault: host-loss, target: {node: 0}}
  - {at: 15.647s, for: 1.798s, fault: stall, target: {node: 0}, mode: reply}
  - {at: 15.85s, for: 5.645s, fault: kill, target: {node: 0}}
  - {at: 16.016s, for: 3.888s, fault: disk-stall, target: {node: 1}}
  - {at: 16.017s, for: 179ms, fault: stall, target: {node: 4}, mode: reply}
  - {at: 16.02s, for: 1.02s, fault: partition, target: {all: true}, shape: ring}
  - {at: 16.024s, action: migrate-slots, target: {role: primary, shard: 1}, to: {role: primary, shard: 0}, slots: 5500}
  - {at: 17.73s, for: 500ms, fault: kill, target: {role: primary, shard: 0, one: true}}
expect:
  - {invariant: restored_data}
