version: 1
name: fuzz_8
about: 'bounded_memory: node 1 has run a write above maxmemory without evicting a key; lset with 21762 of 4096 bytes in use'
seed: 8
rules: {base: gossamer, bugs: maxmemory-ignored}
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
network: {loss: 2%}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, value_size: 20000, wait: 1, persistence: aof-no, server: {maxmemory: 4kb, replica-serve-stale-data: no, shutdown-timeout: 0}, mixed: {clients: 4, rate: 60, tags: 6, commands: [lists, sets, sorted-sets, scripts, blocking, replica-reads, scan]}}
duration: 13s
timeline:
  - {at: 3s, for: 1.499s, fault: disk-stall, target: {node: 0}}
  - {at: 4.028s, for: 33ms, fault: disk-full, target: {node: 2}}
  - {at: 4.03s, for: 540ms, fault: partition, target: {shard: 1}}
  - {at: 4.036s, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 0}, slots: 5616}
  - {at: 4.303s, for: 107ms, fault: host-loss, target: {node: 4}}
  - {at: 4.49s, for: 2.25s, fault: partition, target: {node: 4}, direction: to}
expect:
  - {invariant: bounded_memory}
