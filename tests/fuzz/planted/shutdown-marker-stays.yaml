version: 1
name: fuzz_112
about: 'kept_writes: the write to key:2 at 18035 ms is lost, although a copy existed'
seed: 112
rules: {base: gossamer, bugs: shutdown-marker-stays}
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, value_size: 20000, server: {aof-use-rdb-preamble: no, rdb-key-save-delay: 20000, repl-diskless-sync: no, repl-timeout: 12}, mixed: {clients: 2, rate: 60, tags: 2, commands: [strings, sorted-sets, streams, expiry, transactions]}}
duration: 33s
timeline:
  - {at: 7.33s, action: restart, target: {node: 4}}
  - {at: 9.5s, for: 3.4s, fault: pause, target: {role: primary, shard: 1, one: true}}
  - {at: 10.21s, action: config-set, target: {all: true}, config: {cluster-migration-barrier: 0}}
  - {at: 15.1s, for: 840ms, fault: shutdown, target: {node: 4}}
  - {at: 15.196s, for: 10.794s, fault: stall, target: {node: 3}}
  - {at: 20.356s, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 0}, slots: 5500}
  - {at: 20.4s, for: 580ms, fault: kill, target: {role: primary, shard: 1, one: true}}
  - {at: 21.13s, for: 3.5s, fault: pause, target: {role: primary, one: true}}
  - {at: 26.38s, for: 90ms, fault: disk-full, target: {role: primary, shard: 1, one: true}}
expect:
  - {invariant: kept_writes}
