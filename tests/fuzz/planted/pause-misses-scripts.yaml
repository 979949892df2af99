version: 1
name: fuzz_164
about: 'linearizable: a command has had the wrong effect; `EVAL redis.call(''SET'',KEYS[1],ARGV[1]) redis.call(''INCR'',KEYS[2]) return redis.call(''LPOP'',KEYS[1]) 2 {3560}:text {3560}:counter v255` on node 0 at 8.473 s left nothing in {3560}:counter instead of "1"'
seed: 164
rules: {base: gossamer, bugs: pause-misses-scripts}
cpu: redis-7
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 2s}
network: {latency: [200us, 40ms], between_zones: {latency: 30ms}}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, value_size: 20000, persistence: aof-everysec, server: {repl-timeout: 12, shutdown-timeout: 0}, mixed: {clients: 5, rate: 60, tags: 2, commands: [strings, lists, hashes, sets, expiry, scripts, blocking, wait, scan]}}
duration: 24s
timeline:
  - {at: 6.7s, for: 7.858s, fault: host-loss, target: {node: 4}}
  - {at: 6.851s, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 2}, slots: 5500}
  - {at: 7.93s, for: 3.5s, fault: slice, between: [{node: [2, 7-8]}, {node: [1, 3-4]}], latency: 1ms, size: 16}
  - {at: 7.95s, fault: reset-connection, target: {count: 4}}
  - {at: 8.098s, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 2}, slots: 0}
  - {at: 8.1s, for: 210ms, fault: pause, target: {role: primary, shard: 1, one: true}}
  - {at: 8.27s, for: 170ms, fault: slice, between: [{node: 6}, {node: [0-5, 7-8]}], latency: 20ms, size: 300}
  - {at: 8.46s, for: 930ms, fault: pause, target: {node: 1}}
  - {at: 8.61s, for: 2.82s, fault: shutdown, target: {role: primary, shard: 1, one: true}}
  - {at: 8.78s, for: 190ms, fault: blackhole, between: [{zone: a}, {zone: [b, c]}]}
  - {at: 8.95s, for: 210ms, fault: slice, target: {shard: 1}, latency: 20ms, size: 16}
expect:
  - {invariant: linearizable}
