version: 1
name: fuzz_46
about: 'no_lost_write: an acknowledged write is lost; the write to key:15 that node 0 ran at 8098 ms and a client had seen at 8142 ms'
seed: 46
rules: {base: gossamer, bugs: sync-await-joiner}
cluster:
  shards: 3
  replicas_per_shard: 0
  zones: [a, b]
  config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: none, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, repl-backlog-size: 16kb, repl-diskless-load: flush-before-load, repl-diskless-sync-delay: 1, repl-timeout: 12, replica-serve-stale-data: no, sync-reads: confirmed, sync-replication: yes, sync-witnesses: 2}, mixed: {clients: 4, rate: 60, tags: 3}}
duration: 103s
timeline:
  - {at: 1s, fault: clock-skew, target: {node: 0}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 1}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 2}, drift: 4.9ms, mode: monotonic}
  - {at: 5s, action: command, target: {node: 0}, command: CONFIG SET min-sync-replicas 0}
  - {at: 6.37s, action: add-node, to_shard: 0}
  - {at: 6.494s, action: add-node, to_shard: 0}
  - {at: 6.775s, action: command, target: {role: primary, shard: 0, one: true}, command: CONFIG SET min-sync-replicas 0}
  - {at: 7.99s, for: 2.89s, fault: partition, target: {role: primary, shard: 2, one: true}}
  - {at: 8.253s, for: 130ms, fault: kill, target: {node: 0}, with_disk: false}
  - {at: 8.253s, for: 3.192s, fault: kill, target: {role: primary, shard: 0, one: true}, with_disk: false}
  - {at: 8.414s, action: add-node, to_shard: 0}
  - {at: 11.42s, for: 15.12s, fault: slow, target: {one: true}, factor: 100}
  - {at: 15.09s, for: 13.69s, fault: reorder, target: {role: primary, shard: 2, one: true}, latency: 2s, probability: 5%, burst: 300ms}
  - {at: 16.9s, for: 6.019s, fault: stall, target: {node: 1}, mode: bus}
  - {at: 16.992s, for: 7.618s, fault: disk-stall, target: {node: 1}}
  - {at: 17s, for: 157ms, fault: stall, target: {node: 1}, mode: reply}
  - {at: 17.14s, action: restart, target: {node: 1}}
  - {at: 18.692s, action: command, target: {node: 1}, command: CONFIG SET appendfsync always}
  - {at: 18.81s, for: 3.54s, fault: delay, target: {node: 0}, latency: 400ms, burst: 300ms}
  - {at: 20.925s, action: command, target: {node: 1}, command: CONFIG SET appendonly no}
  - {at: 20.93s, for: 1.17s, fault: clock-skew, target: {role: primary, shard: 2, one: true}, offset: -2s}
  - {at: 20.935s, for: 72ms, fault: kill, target: {node: 2}}
  - {at: 21.46s, for: 970ms, fault: kill, target: {shard: 0}}
expect:
  - {invariant: no_lost_write}
