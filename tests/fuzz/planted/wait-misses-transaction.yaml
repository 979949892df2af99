version: 1
name: fuzz_6
about: 'confirmed_writes: a client was told of copies that do not exist; `WAIT 1 300` on node 2 at 8.321 s returned 1, but 0 replicas had reached offset 6594'
seed: 6
rules: {base: gossamer, bugs: wait-misses-transaction}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
network: {latency: {p50: 300us, p99: 2ms}}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: all, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, rdb-key-save-delay: 20000, repl-backlog-size: 16kb, repl-diskless-load: flush-before-load, repl-timeout: 12}, mixed: {clients: 2, rate: 20, tags: 6}}
duration: 31s
timeline:
  - {at: 11.01s, action: command, target: {node: 4}, command: BGREWRITEAOF}
  - {at: 11.11s, for: 4.76s, fault: blackhole, between: [{node: 0-1}, {node: 3}]}
  - {at: 11.113s, action: command, target: {node: 4}, command: SHUTDOWN}
  - {at: 11.117s, action: command, target: {node: 3}, command: CLIENT KILL TYPE normal}
  - {at: 11.12s, for: 9.714s, fault: stall, target: {node: 0}}
  - {at: 11.3s, action: command, target: {node: 1}, command: BGREWRITEAOF}
  - {at: 11.301s, action: command, target: {node: 2}, command: CONFIG SET repl-backlog-size '16kb'}
  - {at: 11.363s, for: 8.837s, fault: host-loss, target: {node: 1}}
  - {at: 11.416s, for: 804ms, fault: disk-full, target: {node: 1}}
  - {at: 11.42s, for: 870ms, fault: host-loss, target: {role: primary, shard: 1, one: true}}
  - {at: 13.945s, action: command, target: {node: 1}, command: BGSAVE}
  - {at: 14.24s, for: 2.27s, fault: disk-full, target: {role: primary, one: true}}
  - {at: 14.606s, action: restart, target: {node: 4}}
  - {at: 17.599s, for: 4.307s, fault: stall, target: {node: 0}, mode: bus}
  - {at: 17.6s, action: failover, target: {role: replica, one: true}, mode: force}
expect:
  - {invariant: confirmed_writes}
