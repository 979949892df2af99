version: 1
name: fuzz_509
about: 'exclusive_writes: a reply leaves after an fsync that has outlasted the lease'
seed: 1
rules: {base: gossamer, bugs: lease-checked-before-fsync}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
disk: {fsync: 200ms}
replication: {lag: 200ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, value_size: 20000, persistence: aof-always, server: {rdb-key-save-delay: 20000}, mixed: {clients: 5, rate: 20, tags: 6, commands: [lists, sorted-sets, streams, expiry, scripts, replica-reads]}}
duration: 16s
timeline:
  - {at: 3s, action: command, target: {node: 4}, command: BGREWRITEAOF}
  - {at: 3s, action: command, target: {node: 4}, command: SHUTDOWN SAVE}
  - {at: 3.001s, action: command, target: {node: 4}, command: FLUSHDB ASYNC}
  - {at: 3.27s, action: restart, target: {node: 1}}
  - {at: 3.391s, action: command, target: {node: 2}, command: BGSAVE}
  - {at: 3.415s, for: 61ms, fault: stall, target: {node: 2}, mode: bus}
  - {at: 3.421s, for: 4.576s, fault: stall, target: {node: 2}}
  - {at: 3.62s, for: 1.69s, fault: delay, between: [{node: [0, 2, 4]}, {node: [1, 3, 5]}], latency: 1s, burst: 300ms}
  - {at: 3.64s, for: 530ms, fault: loss, target: {node: 4}, probability: 5%}
  - {at: 3.7s, for: 110ms, fault: clock-skew, target: {count: 3}, offset: -30s}
  - {at: 3.83s, for: 100ms, fault: delay, target: {role: primary, one: true}, direction: from, latency: 2s}
  - {at: 4.019s, action: command, target: {node: 5}, command: FLUSHALL}
  - {at: 4.02s, for: 1.39s, fault: clock-skew, target: {node: 2}, offset: 1h}
  - {at: 4.36s, for: 1.72s, fault: delay, between: [{node: 2}, {node: [0-1, 3-5]}], latency: 2s}
  - {at: 6.04s, action: restart, target: {node: 4}}
  - {at: 8.91s, action: command, target: {node: 4}, command: BGSAVE}
  - {at: 9.034s, action: command, target: {node: 4}, command: CLUSTER CANCELSLOTMIGRATIONS}
expect:
  - {invariant: exclusive_writes}
