version: 1
name: fuzz_142
about: 'restored_data: after a power loss, the append-only file of node 0 differs from node 0 at offset 209580; {3560}:text is nothing instead of "v232"'
seed: 142
rules: {base: gossamer, bugs: flush-cuts-snapshot}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-allow-reads-when-down: true, cluster-link-sendbuf-limit: 65536B, cluster-message-gossip-perc: 100, cluster-node-timeout: 2s, cluster-ping-interval: 500ms}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, value_size: 20000, persistence: aof-everysec, server: {auto-aof-rewrite-min-size: 4kb, maxmemory-policy: volatile-ttl, rdb-key-save-delay: 20000, repl-diskless-sync: no, shutdown-timeout: 0}, mixed: {clients: 4, rate: 60, tags: 6}}
duration: 26s
timeline:
  - {at: 6s, action: command, target: {node: 0}, command: FLUSHDB ASYNC}
  - {at: 7.26s, for: 2.76s, fault: partition, target: {role: primary, shard: 2, one: true}, direction: from}
  - {at: 7.366s, for: 9.433s, fault: disk-full, target: {node: 1}}
  - {at: 7.386s, action: command, target: {node: 0}, command: BGSAVE}
  - {at: 7.427s, action: migrate-slots, target: {role: primary, shard: 2}, mode: atomic, to: {role: primary, shard: 1}, slots: 11116}
  - {at: 7.43s, for: 1.14s, fault: partition, target: {all: true}, shape: halves}
  - {at: 7.466s, action: command, target: {node: 4}, command: BGSAVE}
  - {at: 7.48s, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 7.52s, for: 850ms, fault: disk-full, target: {shard: 2}}
  - {at: 7.56s, for: 8.7s, fault: partition, between: [{node: 1}, {node: [0, 2-5]}], direction: from}
  - {at: 7.564s, action: command, target: {node: 4}, command: CLIENT PAUSE 300 WRITE}
  - {at: 7.571s, action: command, target: {node: 0}, command: CONFIG SET rdb-key-save-delay '1000'}
  - {at: 7.71s, for: 3.26s, fault: clock-skew, target: {node: 2}, offset: 1h}
  - {at: 7.839s, action: command, target: {node: 1}, command: BGSAVE}
  - {at: 7.87s, for: 3.3s, fault: blackhole, target: {shard: 1}, direction: from}
  - {at: 7.964s, action: command, target: {node: 2}, command: SAVE}
  - {at: 7.965s, action: command, target: {node: 1}, command: FLUSHALL}
  - {at: 7.97s, for: 890ms, fault: partition, target: {role: primary, shard: 2, one: true}}
  - {at: 8.038s, action: command, target: {node: 1}, command: SHUTDOWN NOSAVE NOW}
  - {at: 9.605s, action: restart, target: {node: 1}}
expect:
  - {invariant: restored_data}
