version: 1
name: fuzz_277
about: 'no_lost_write: an acknowledged write is lost; the write to key:4 that node 0 ran at 5582 ms and a client had seen at 5582 ms'
seed: 277
rules: {base: gossamer, bugs: sync-one-seat}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-require-full-coverage: false}
workload: {clients: 6, rate: 60, keys: 30, reads: 40%, timeout: 500ms, refresh_every: 200ms, persistence: aof-no, server: {sync-reads: confirmed, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 1}, mixed: {clients: 2, rate: 10, tags: 1}}
duration: 34s
timeline:
  - {at: 3s, for: 6.043s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 3s, for: 6.043s, fault: delay, target: {all: true}, shape: isolate, latency: 30ms}
  - {at: 5s, action: command, target: {node: 0}, command: CONFIG SET sync-witnesses 0}
  - {at: 5s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 5s, for: 2.336s, fault: partition, target: {node: 0}}
expect:
  - {invariant: no_lost_write}
