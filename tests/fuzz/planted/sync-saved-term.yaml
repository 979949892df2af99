version: 1
name: fuzz_138
about: 'no_lost_write: an acknowledged write is lost; the write to key:8 that node 0 ran at 4644 ms and a client had seen at 4644 ms'
seed: 138
rules: {base: gossamer, bugs: sync-saved-term}
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-require-full-coverage: false}
workload: {clients: 6, rate: 60, keys: 30, reads: 40%, timeout: 500ms, refresh_every: 200ms, persistence: aof-no, server: {sync-reads: confirmed, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 3}, mixed: {clients: 2, rate: 10, tags: 1}}
duration: 29s
timeline:
  - {at: 3s, action: failover, target: {node: 2}, mode: takeover}
  - {at: 3s, for: 139.342ms, fault: partition, between: [{node: [1, 3, 2]}, {node: 0}]}
  - {at: 3s, for: 1.640247s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 3s, for: 1.640247s, fault: delay, target: {all: true}, shape: isolate, latency: 30ms}
  - {at: 3.139342s, for: 27ms, fault: kill, target: {node: [1, 3]}}
  - {at: 3.139342s, for: 1.467s, fault: partition, between: [{node: [1, 3, 0]}, {node: 2}]}
  - {at: 4.606342s, action: failover, target: {node: 2}, mode: takeover}
  - {at: 4.606342s, action: command, target: {node: 0}, command: CONFIG SET sync-witnesses 0}
  - {at: 4.606342s, for: 33.905ms, fault: partition, between: [{node: [1, 3, 2]}, {node: 0}]}
expect:
  - {invariant: no_lost_write}
