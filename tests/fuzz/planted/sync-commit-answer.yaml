version: 1
name: fuzz_691
about: 'sync_progress: a shard that could serve acknowledges no writes; slot 8245 of an unknown node since 5.453 s, and the faults ended at 6.769 s'
seed: 691
rules: {base: gossamer, bugs: sync-commit-answer}
cluster:
  shards: 2
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-require-full-coverage: false}
workload: {clients: 6, rate: 60, keys: 30, reads: 40%, timeout: 500ms, refresh_every: 200ms, persistence: aof-no, server: {sync-reads: confirmed, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 0}, mixed: {clients: 2, rate: 10, tags: 1}}
duration: 31s
timeline:
  - {at: 3s, for: 3.769094s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 3s, for: 3.769094s, fault: delay, target: {all: true}, shape: isolate, latency: 30ms}
  - {at: 5s, action: migrate-slots, target: {node: 1}, mode: atomic, to: {node: 0}, slots: 8192-12287}
  - {at: 5.418094s, action: failover, target: {node: 2}, mode: takeover}
  - {at: 5.418094s, for: 1.351s, fault: partition, between: [{node: 0}, {node: 2-3}]}
expect:
  - {invariant: sync_progress}
