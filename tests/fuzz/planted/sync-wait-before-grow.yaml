version: 1
name: fuzz_92
about: 'linearizable: a read is stale'
seed: 27
rules: {base: gossamer, bugs: sync-wait-before-grow}
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-require-full-coverage: false}
workload: {clients: 60, rate: 3000, keys: 15, reads: 90%, timeout: 500ms, refresh_every: 80ms, persistence: none, server: {sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 3}, mixed: {clients: 2, rate: 10, tags: 1}}
duration: 14s
timeline:
  - {at: 3s, for: 2.082s, fault: partition, between: [{node: 0}, {node: 4}]}
  - {at: 3s, for: 4.495s, fault: partition, target: {node: 0}, mode: bus}
  - {at: 5.082s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 5.082s, for: 1s, fault: partition, target: {node: 0}}
  - {at: 5.149s, action: failover, target: {node: 4}, mode: takeover}
  - {at: 6.082s, action: failover, target: {node: 0}, mode: takeover}
  - {at: 6.082s, for: 1.413s, fault: partition, between: [{node: [1-2, 5-8, 0]}, {node: 3-4}]}
expect:
  - {invariant: linearizable}
