version: 1
name: handover_on_blocked_bus
about: 'linearizable: a command has missed what a client had seen; node 1, at the end, found nothing in {7182}:hash, but `HSET {7182}:hash f3 v10 f0 v11` on node 1 at 8.702 s left hash [f0=v11, f3=v10]'
seed: 369
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 3, commands: hashes}}
duration: 17s
timeline:
  - {at: 10s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 10s, action: migrate-slots, target: {role: primary, shard: 1, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 5500}
expect:
  - {invariant: linearizable}
