version: 1
name: fuzz_105
about: 'replica_data: node 4 differs from node 0 at offset 20627; {3560}:counter is "8" instead of "1"'
seed: 105
rules: {base: gossamer, bugs: eviction-not-replicated}
cluster:
  shards: 4
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 2s}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, value_size: 20000, persistence: none, server: {auto-aof-rewrite-min-size: 4kb, data-plane-stall-timeout: 500, maxmemory: 4kb, maxmemory-policy: allkeys-lru, no-appendfsync-on-rewrite: yes, rdb-key-save-delay: 20000, repl-diskless-sync: no}, mixed: {clients: 3, rate: 60, tags: 1, commands: [strings, lists, hashes, sorted-sets, expiry, scripts, wait]}}
duration: 31s
timeline:
  - {at: 9.613s, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 3}, slots: 0}
  - {at: 9.873s, for: 8.816s, fault: kill, target: {node: 0}}
  - {at: 10.043s, action: command, target: {node: 0}, command: BGREWRITEAOF}
  - {at: 10.11s, for: 220ms, fault: delay, between: [{zone: a}, {zone: [b, c]}], latency: 2s, burst: 300ms}
  - {at: 10.112s, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 1}, slots: 0}
  - {at: 10.125s, action: command, target: {node: 0}, command: SCRIPT FLUSH}
  - {at: 10.13s, for: 1.84s, fault: partition, target: {node: 2}}
  - {at: 10.165s, action: command, target: {node: 2}, command: BGSAVE}
  - {at: 10.287s, for: 6.116s, fault: stall, target: {node: 2}, mode: reply}
  - {at: 10.307s, action: command, target: {node: 2}, command: BGSAVE}
  - {at: 10.34s, action: command, target: {node: 2}, command: FLUSHALL}
  - {at: 11.629s, for: 6.175s, fault: disk-full, target: {node: 0}}
  - {at: 11.781s, action: command, target: {node: 0}, command: BGREWRITEAOF}
  - {at: 11.962s, for: 9.183s, fault: disk-stall, target: {node: 0}}
  - {at: 12.678s, for: 2.108s, fault: kill, target: {node: 4}}
  - {at: 12.685s, action: command, target: {node: 4}, command: CLIENT KILL TYPE primary}
expect:
  - {invariant: replica_data}
