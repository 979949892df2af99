version: 1
name: fuzz_365
about: 'restored_data: node 0 has started with a key of another node''s slot; it is {3560}:text'
seed: 365
rules: {base: gossamer, bugs: foreign-keys-loaded}
cpu: gossamer
cluster:
  shards: 3
  replicas_per_shard: 0
  zones: [a, b]
  config: {cluster-node-timeout: 2s}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: none, server: {maxmemory: 4kb, rdb-key-save-delay: 20000, repl-diskless-load: flush-before-load, save: 5 10}, socket_buffer: 64, mixed: {clients: 2, rate: 20, tags: 1, commands: [lists, sorted-sets, keys, expiry, transactions, scripts, blocking, replica-reads, scan]}}
duration: 31s
timeline:
  - {at: 7.643s, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 2}, slots: 0}
  - {at: 7.65s, for: 3.89s, fault: partition, between: [{zone: a}, {zone: b}], direction: to}
  - {at: 7.658s, action: command, target: {node: 0}, command: CONFIG SET appendonly yes}
  - {at: 7.781s, action: command, target: {node: 0}, command: SCRIPT FLUSH}
  - {at: 7.885s, action: command, target: {node: 0}, command: BGREWRITEAOF}
  - {at: 7.938s, action: command, target: {node: 0}, command: BGSAVE}
  - {at: 7.98s, for: 2.97s, fault: kill, target: {zone: a}}
  - {at: 7.981s, for: 4.021s, fault: kill, target: {node: 0}}
  - {at: 8.033s, action: command, target: {node: 0}, command: CLIENT PAUSE 300 WRITE}
  - {at: 8.036s, action: command, target: {node: 0}, command: BGSAVE}
  - {at: 8.047s, action: command, target: {node: 0}, command: CLIENT KILL TYPE primary}
  - {at: 8.052s, action: command, target: {node: 0}, command: CLIENT KILL TYPE replica}
  - {at: 8.329s, for: 2.603s, fault: kill, target: {node: 0}}
  - {at: 9.05s, for: 2.03s, fault: clock-skew, target: {node: 1}, offset: 30s}
  - {at: 9.75s, for: 1.12s, fault: shutdown, target: {shard: 0}}
  - {at: 10.39s, for: 830ms, fault: clock-skew, target: {node: 0}, offset: 1h}
  - {at: 10.72s, for: 3.01s, fault: kill, target: {node: 2}}
  - {at: 11.036s, action: command, target: {node: 0}, command: CONFIG SET appendfsync always}
  - {at: 11.2s, for: 210ms, fault: disk-stall, target: {count: 2}}
  - {at: 11.26s, for: 4.35s, fault: kill, target: {role: primary, shard: 1, one: true}}
  - {at: 11.301s, for: 10.099s, fault: disk-stall, target: {node: 0}}
expect:
  - {invariant: restored_data}
