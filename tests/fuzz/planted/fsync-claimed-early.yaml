version: 1
name: fuzz_10
about: 'restored_data: after a power loss, the append-only file of node 0 has data that are older than promised; {3560}:text is nothing instead of "v13", despite an fsync that ended at 1.000 s'
seed: 10
rules: {base: gossamer, bugs: fsync-claimed-early}
cluster:
  shards: 6
  replicas_per_shard: 0
  zones: [a, b]
  config: {cluster-node-timeout: 2s}
network: {loss: 2%}
disk: {fsync: 20ms}
replication: {lag: 200ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-everysec, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, maxmemory: 16kb, rdb-key-save-delay: 20000, repl-backlog-size: 16kb, repl-diskless-load: flush-before-load}, mixed: {clients: 4, rate: 20, tags: 2}}
duration: 36s
timeline:
  - {at: 6s, action: command, target: {node: 0}, command: BGSAVE}
  - {at: 6s, action: command, target: {node: 0}, command: SHUTDOWN}
  - {at: 6.38s, action: restart, target: {role: primary, one: true}}
  - {at: 7.22s, for: 930ms, fault: slow, target: {node: 4}, factor: 10}
  - {at: 7.35s, for: 1.05s, fault: duplicate, target: {role: primary, shard: 0, one: true}, probability: 80%}
  - {at: 8.14s, action: restart, target: {node: 0}}
  - {at: 8.145s, action: command, target: {node: 0}, command: BGREWRITEAOF}
  - {at: 8.185s, action: command, target: {node: 0}, command: BGSAVE}
  - {at: 8.26s, for: 11.496s, fault: stall, target: {node: 0}, mode: bus}
  - {at: 9.305s, for: 1.546s, fault: host-loss, target: {node: 0}}
  - {at: 9.593s, action: restart, target: {node: 0}}
  - {at: 10.51s, for: 1.18s, fault: slow, target: {role: primary, shard: 0, one: true}, factor: 100}
  - {at: 11.37s, for: 8.48s, fault: duplicate, target: {shard: 0}, probability: 5%}
  - {at: 14.85s, for: 230ms, fault: clock-skew, target: {node: 0}, offset: 1h}
  - {at: 14.917s, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 3}, slots: 0}
  - {at: 15.187s, for: 11.178s, fault: stall, target: {node: 2}, mode: bus}
  - {at: 15.7s, for: 3.72s, fault: disk-full, target: {node: 0}}
  - {at: 16.785s, for: 4.084s, fault: disk-full, target: {node: 2}}
expect:
  - {invariant: restored_data}
