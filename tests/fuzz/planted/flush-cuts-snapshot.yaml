version: 1
name: flush_cuts_snapshot
about: 'restored_data: FLUSHDB during a slow save leaves an RDB file that lacks keys'
seed: 1
rules: {base: gossamer, bugs: flush-cuts-snapshot}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, server: {rdb-key-save-delay: 20000}, mixed: {clients: 4, rate: 60, tags: 6}}
duration: 10s
timeline:
  - {at: 6s, action: command, target: {node: 0}, command: BGSAVE}
  - {at: 6.05s, action: command, target: {node: 0}, command: FLUSHDB ASYNC}
expect:
  - {invariant: restored_data}
