version: 1
name: fuzz_12
about: 'linearizable: a command has had the wrong effect; `EVAL redis.call(''INCR'',KEYS[2]) return redis.call(''SET'',KEYS[1],ARGV[1],''GET'') 2 {3560}:text {3560}:counter v129` on node 0 at 11.477 s left nothing in {3560}:text instead of "v129"'
seed: 12
rules: {base: gossamer, bugs: pause-misses-scripts}
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-manual-failover-timeout: 20s, cluster-node-timeout: 1s, cluster-replica-validity-factor: 0}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, wait: 1, server: {aof-use-rdb-preamble: no, maxmemory: 16kb, maxmemory-policy: allkeys-random, repl-backlog-size: 16kb}, mixed: {clients: 2, rate: 60, tags: 2, commands: [lists, streams, keys, expiry, scripts, blocking, replica-reads]}}
duration: 14s
timeline:
  - {at: 3s, for: 1.031s, fault: stall, target: {node: 3}}
  - {at: 3s, action: command, target: {node: 3}, command: SHUTDOWN SAVE}
  - {at: 3s, for: 1.257s, fault: disk-full, target: {node: 3}}
  - {at: 3.62s, fault: kill, target: {node: 5}}
  - {at: 3.63s, action: failover, target: {role: replica, node: [0-1, 3-4], one: true}}
  - {at: 3.72s, action: config-set, target: {all: true}, config: {cluster-node-timeout: 15s}}
  - {at: 3.81s, fault: reset-connection, between: [{node: 0}, {node: [1, 3-4]}]}
  - {at: 3.877s, action: command, target: {node: 4}, command: CLIENT PAUSE 1200 ALL}
  - {at: 3.9s, for: 3.62s, fault: reorder, between: [{node: [0, 3]}, {node: [1, 4]}], latency: 400ms, probability: 30%}
  - {at: 3.91s, action: failover, target: {role: replica, node: [0-1, 3-4], one: true}}
  - {at: 3.96s, for: 1.67s, fault: reorder, between: [{node: 3}, {node: [0-1, 4]}], latency: 2s, probability: 80%}
  - {at: 3.98s, action: failover, target: {role: replica, node: [0-1, 3-4], one: true}}
  - {at: 6.361s, action: restart, target: {node: 3}}
  - {at: 6.365s, action: command, target: {node: 1}, command: CONFIG SET repl-diskless-sync 'no'}
expect:
  - {invariant: linearizable}
