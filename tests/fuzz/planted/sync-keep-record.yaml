version: 1
name: fuzz_303
about: 'linearizable: a read is stale; it began at 5548 ms, and node 3 answered without the write to key:21 that node 0 ran at 4489 ms and a client had seen at 4490 ms'
seed: 303
rules: {base: gossamer, bugs: sync-keep-record}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-require-full-coverage: false}
workload: {clients: 6, rate: 60, keys: 30, reads: 40%, timeout: 500ms, refresh_every: 200ms, persistence: aof-no, server: {sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 3}, mixed: {clients: 2, rate: 10, tags: 1}}
duration: 37s
timeline:
  - {at: 3s, for: 2.104851s, fault: partition, between: [{node: [1-2, 4-5, 0]}, {node: 3}]}
  - {at: 3s, for: 9.114851s, fault: delay, target: {all: true}, shape: isolate, latency: 30ms}
  - {at: 4s, action: command, target: {node: 0}, command: CONFIG SET sync-witnesses 0}
  - {at: 5s, action: command, target: {node: 0}, command: CONFIG SET sync-witnesses 5}
  - {at: 5.104851s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 5.104851s, for: 2.276s, fault: partition, target: {node: 0}}
  - {at: 7.380851s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 7.380851s, for: 2.117s, fault: partition, between: [{node: [1-2, 4-5, 3]}, {node: 0}]}
  - {at: 9.497851s, for: 2.617s, fault: partition, between: [{node: [1-2, 4-5, 0]}, {node: 3}]}
expect:
  - {invariant: linearizable}
