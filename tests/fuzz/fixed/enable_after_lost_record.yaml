version: 1
name: enable_after_lost_record
about: 'linearizable: a read is stale; it began at 52948 ms, and node 2 answered without the write to key:27 that node 2 ran at 34843 ms and a client had seen at 34844 ms'
seed: 9507922
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 20, keys: 30, reads: 30%, persistence: none, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: sets}}
duration: 63s
timeline:
  - {at: 38s, for: 14s, fault: shutdown, target: {node: 2}, with_sync_conf: false}
  - {at: 53s, action: command, target: {role: primary, shard: 2, one: true}, command: CLUSTER SYNC ENABLE}
expect:
  - {invariant: linearizable}
