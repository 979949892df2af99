version: 1
name: fuzz_1400000004
about: 'linearizable: a key has changed between two commands; `EVAL redis.call(''INCR'',KEYS[2]) return redis.call(''SET'',KEYS[1],ARGV[1],''GET'') 2 {12009}:text {12009}:counter v287` on node 2 at 7.307 s found nothing in {12009}:counter, but `PEXPIRE {12009}:counter 2194` on node 0 at 5.974 s left "3" until 1767225608419'
seed: 1400000015
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, mixed: {clients: 3, rate: 60, tags: 6, commands: [hashes, streams, expiry, scripts, blocking, wait, replica-reads]}}
duration: 17s
timeline:
  - {at: 6s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, to: {role: primary, shard: 2, one: true}, slots: 116}
  - {at: 6s, for: 1s, fault: clock-skew, target: {node: 2}, offset: -2s}
expect:
  - {invariant: linearizable}
