version: 1
name: fuzz_186
about: 'linearizable: a read is stale; it began at 9780 ms, and node 0 answered without the write to key:0 that node 0 ran at 3749 ms and a client had seen at 4103 ms'
seed: 196
rules: {base: gossamer, bugs: sync-seat-id}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 40%, timeout: 500ms, refresh_every: 200ms, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 17s
timeline:
  - {at: 3s, for: 6s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 3s, for: 3s, fault: partition, between: [{node: [0-1, 4-5]}, {node: 3}]}
  - {at: 6s, for: 1s, fault: partition, between: [{node: 3}, {node: 0}]}
  - {at: 6s, for: 100ms, fault: kill, target: {node: [1, 4-5]}, with_sync_conf: false}
expect:
  - {invariant: linearizable}
