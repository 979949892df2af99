version: 1
name: fuzz_26
about: 'linearizable: a key has changed between two commands; `DEL {7182}:text {7182}:queue` on node 0 at 22.099 s found "v83" in {7182}:text, but `EVAL redis.call(''SET'',KEYS[1],ARGV[1]) redis.call(''INCR'',KEYS[2]) return redis.call(''LPOP'',KEYS[1]) 2 {7182}:text {7182}:counter v93` on node 1 at 19.809 s left "v93"'
seed: 26
rules: {base: gossamer, bugs: export-skips-writes}
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
disk: {fsync: 200ms}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-always, server: {aof-use-rdb-preamble: no, auto-aof-rewrite-min-size: 4kb, data-plane-stall-timeout: 500, maxmemory-policy: allkeys-lru, rdb-key-save-delay: 20000, repl-backlog-size: 16kb, repl-diskless-load: swapdb, repl-diskless-sync-delay: 1}, mixed: {clients: 2, rate: 20, tags: 2}}
duration: 27s
timeline:
  - {at: 9.04s, action: config-set, target: {all: true}, config: {cluster-migration-barrier: 0}}
  - {at: 14.99s, for: 3.7s, fault: reorder, between: [{node: [4, 7-8]}, {node: [0, 3, 6]}], latency: 1s, probability: 5%}
  - {at: 15.086s, for: 281ms, fault: kill, target: {node: 5}}
  - {at: 15.091s, action: command, target: {node: 5}, command: SHUTDOWN FAILOVER}
  - {at: 15.464s, action: command, target: {node: 1}, command: CLUSTER CANCELSLOTMIGRATIONS}
  - {at: 15.927s, action: command, target: {node: 1}, command: CONFIG SET appendfsync no}
  - {at: 16.799s, action: command, target: {node: 5}, command: BGSAVE}
  - {at: 16.968s, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 2}, slots: 0}
  - {at: 17.041s, action: restart, target: {node: 5}}
  - {at: 17.613s, action: command, target: {node: 5}, command: BGREWRITEAOF}
  - {at: 17.719s, action: command, target: {node: 5}, command: CLIENT PAUSE 300 WRITE}
  - {at: 17.763s, action: command, target: {node: 3}, command: BGSAVE}
  - {at: 17.84s, action: command, target: {node: 3}, command: BGSAVE}
  - {at: 17.854s, action: command, target: {node: 3}, command: CLIENT PAUSE 1200 ALL}
  - {at: 17.9s, for: 90ms, fault: loss, between: [{node: [1, 5, 7]}, {node: [0, 2-4, 6, 8]}], direction: to, probability: 80%}
  - {at: 17.943s, for: 208ms, fault: stall, target: {node: 3}, mode: reply}
  - {at: 18.01s, for: 12ms, fault: disk-stall, target: {node: 0}}
  - {at: 18.012s, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 0}, slots: 5500}
  - {at: 18.03s, for: 204ms, fault: stall, target: {node: 3}, mode: bus}
expect:
  - {invariant: linearizable}
