version: 1
name: fuzz_862
about: 'linearizable: a read is stale; it began at 11670 ms, and node 1 answered without the write to key:20 that node 3 ran at 11657 ms and a client had seen at 11659 ms'
seed: 862
rules: {base: gossamer, bugs: sync-commit-release}
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-require-full-coverage: false}
workload: {clients: 6, rate: 60, keys: 30, reads: 40%, timeout: 500ms, refresh_every: 200ms, persistence: aof-no, server: {sync-reads: confirmed, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 0}, mixed: {clients: 2, rate: 10, tags: 1}}
duration: 36s
timeline:
  - {at: 3s, for: 8.190902s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 3s, for: 8.190902s, fault: delay, target: {all: true}, shape: isolate, latency: 30ms}
  - {at: 5s, action: migrate-slots, target: {node: 0}, mode: atomic, to: {node: 1}, slots: 0-2730}
  - {at: 5.299902s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 5.299902s, for: 1.742s, fault: partition, between: [{node: 0}, {node: 3-4}]}
  - {at: 7.041902s, for: 4ms, fault: kill, target: {node: [1-2, 5-8]}}
  - {at: 7.041902s, action: command, target: {node: 0}, command: CONFIG SET sync-witnesses 5}
  - {at: 7.041902s, for: 1.377s, fault: partition, between: [{node: [1-2, 5-8, 0]}, {node: 3-4}]}
  - {at: 8.418902s, for: 2.772s, fault: partition, between: [{node: [1-2, 5-8, 4]}, {node: [3, 0]}]}
expect:
  - {invariant: linearizable}
