version: 1
name: fuzz_112
about: 'kept_writes: the write to key:2 at 17959 ms is lost, though others had it'
seed: 112
rules: {base: gossamer, bugs: shutdown-marker-stays}
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, value_size: 20000, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, rdb-key-save-delay: 20000, repl-diskless-sync: no, repl-timeout: 12}, mixed: {clients: 5, rate: 20, tags: 6}}
duration: 33s
timeline:
  - {at: 6.242s, for: 128ms, fault: kill, target: {node: 5}}
  - {at: 6.302s, for: 3.043s, fault: stall, target: {node: 5}, mode: bus}
  - {at: 7.324s, action: migrate-slots, target: {role: primary, shard: 1}, to: {role: primary, shard: 0}, slots: 5616}
  - {at: 7.33s, action: restart, target: {node: 4}}
  - {at: 9.5s, for: 3.4s, fault: pause, target: {role: primary, shard: 1, one: true}}
  - {at: 9.506s, for: 5.999s, fault: disk-stall, target: {node: 2}}
  - {at: 10.205s, for: 1.373s, fault: disk-full, target: {node: 1}}
  - {at: 10.21s, action: config-set, target: {all: true}, config: {cluster-migration-barrier: 0}}
  - {at: 15.1s, for: 840ms, fault: shutdown, target: {node: 4}}
  - {at: 20.356s, action: migrate-slots, target: {role: primary, shard: 2}, mode: atomic, to: {role: primary, shard: 1}, slots: 11116}
  - {at: 20.4s, for: 580ms, fault: kill, target: {role: primary, shard: 1, one: true}}
  - {at: 21.127s, for: 135ms, fault: kill, target: {node: 3}}
  - {at: 21.13s, for: 3.5s, fault: pause, target: {role: primary, one: true}}
  - {at: 26.38s, for: 90ms, fault: disk-full, target: {role: primary, shard: 1, one: true}}
expect:
  - {invariant: kept_writes}
