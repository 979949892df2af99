version: 1
name: fuzz_78
about: 'exclusive_writes: two primaries have answered for slot 5500; `GET {7182}:text` on node 1 at 4.641 s, then `RPUSH {7182}:queue v85` on node 5 at 6.728 s, then `ZRANGE {7182}:sorted 0 -1 WITHSCORES` on node 1 at 6.963 s'
seed: 78
rules: {base: gossamer, bugs: reads-ignore-lease}
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s}
disk: {fsync: 200ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-no, server: {data-plane-stall-timeout: 500, maxmemory: 128kb, rdb-key-save-delay: 20000, repl-backlog-size: 16kb, shutdown-timeout: 1}, mixed: {clients: 5, rate: 20, tags: 2, commands: [strings, hashes, sets, sorted-sets, keys, expiry, transactions, scripts, blocking, scan]}}
duration: 24s
timeline:
  - {at: 4.19s, for: 80ms, fault: loss, target: {node: 5}, direction: to, probability: 30%}
  - {at: 4.73s, fault: reset-connection, between: [{node: [0-1, 5]}, {node: [2, 6, 8]}]}
  - {at: 4.734s, for: 2.229s, fault: stall, target: {node: 1}, mode: bus}
  - {at: 6.402s, action: command, target: {node: 0}, command: CLIENT UNPAUSE}
  - {at: 6.52s, for: 1.21s, fault: pause, target: {node: 6}}
  - {at: 6.9s, for: 550ms, fault: clock-skew, target: {node: 2}, offset: -30s}
  - {at: 7.06s, for: 3.126s, fault: disk-stall, target: {node: 5}}
  - {at: 7.069s, action: command, target: {node: 5}, command: BGSAVE}
  - {at: 7.25s, for: 800ms, fault: disk-full, target: {role: primary, shard: 1, one: true}}
  - {at: 7.25s, for: 5.677s, fault: stall, target: {node: 5}, mode: reply}
  - {at: 7.255s, action: command, target: {node: 5}, command: CLIENT PAUSE 300 WRITE}
  - {at: 7.549s, for: 1ms, fault: disk-full, target: {node: 5}}
  - {at: 8.49s, for: 2.15s, fault: clock-skew, target: {node: 0}, offset: 30s}
  - {at: 8.94s, action: command, target: {node: 5}, command: BGREWRITEAOF}
  - {at: 9.023s, action: command, target: {node: 5}, command: FLUSHDB ASYNC}
  - {at: 9.46s, for: 7.62s, fault: disk-stall, target: {role: primary, shard: 1, one: true}}
  - {at: 11.17s, for: 4.48s, fault: disk-stall, target: {node: 1}}
expect:
  - {invariant: exclusive_writes}
