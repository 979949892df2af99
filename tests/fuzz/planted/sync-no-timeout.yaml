version: 1
name: fuzz_94
about: 'no_lost_write: an acknowledged write is lost; the write to key:15 that node 2 ran at 3756 ms and a client had seen at 3962 ms'
seed: 94
rules: {base: gossamer, bugs: sync-no-timeout}
cluster:
  shards: 2
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-require-full-coverage: false}
workload: {clients: 6, rate: 60, keys: 30, reads: 40%, timeout: 500ms, refresh_every: 200ms, persistence: aof-no, server: {sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 3}, mixed: {clients: 2, rate: 10, tags: 1}}
duration: 33s
timeline:
  - {at: 3s, action: migrate-slots, target: {node: 0}, mode: atomic, to: {node: 1}, slots: 0-4095}
  - {at: 3s, for: 5.486607s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 3s, for: 5.486607s, fault: delay, target: {all: true}, shape: isolate, latency: 30ms}
  - {at: 3.470607s, action: failover, target: {node: 2}, mode: takeover}
  - {at: 3.470607s, for: 1.462s, fault: partition, between: [{node: 0}, {node: 2-3}]}
  - {at: 4.932607s, for: 81ms, fault: kill, target: {node: [1, 4-5]}}
  - {at: 4.932607s, for: 2.053s, fault: partition, between: [{node: [1, 4-5, 2]}, {node: [3, 0]}]}
  - {at: 6.985607s, action: command, target: {node: 0}, command: CONFIG SET sync-witnesses 5}
  - {at: 6.985607s, for: 1.501s, fault: partition, between: [{node: [1, 4-5, 0]}, {node: 2-3}]}
expect:
  - {invariant: no_lost_write}
