version: 1
name: fuzz_7
about: 'no_lost_write: an acknowledged write is lost; the write to key:9 that node 0 ran at 5898 ms and a client had seen at 5898 ms'
seed: 7
rules: {base: gossamer, bugs: sync-newer-record}
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-require-full-coverage: false}
workload: {clients: 6, rate: 60, keys: 30, reads: 40%, timeout: 500ms, refresh_every: 200ms, persistence: aof-no, server: {sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 1}, mixed: {clients: 2, rate: 10, tags: 1}}
duration: 35s
timeline:
  - {at: 3s, for: 7.285612s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 3s, for: 7.285612s, fault: delay, target: {all: true}, shape: isolate, latency: 30ms}
  - {at: 5s, action: failover, target: {node: 2}, mode: takeover}
  - {at: 5s, for: 157.612ms, fault: partition, between: [{node: 1-3}, {node: 0}]}
  - {at: 5.157612s, for: 18ms, fault: kill, target: {node: [1, 3]}}
  - {at: 5.157612s, for: 1.379s, fault: partition, between: [{node: [0-1, 3]}, {node: 2}]}
  - {at: 6.536612s, for: 2.107s, fault: partition, between: [{node: 1-3}, {node: 0}]}
  - {at: 8.643612s, for: 1.642s, fault: partition, between: [{node: 2}, {node: 0}]}
expect:
  - {invariant: no_lost_write}
