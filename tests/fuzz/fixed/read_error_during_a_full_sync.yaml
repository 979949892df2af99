version: 1
name: fuzz_1400000113
about: 'replica_data: node 4 is out of sync; cannot read the RDB file of the full sync'
seed: 1400000114
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, persistence: aof-no, server: {repl-timeout: 2}, mixed: {clients: 2, rate: 20, tags: 2, commands: strings}}
duration: 35s
timeline:
  - {at: 24s, for: 1.2s, fault: disk-error, target: {node: 4}, probability: 5%}
  - {at: 24.8s, for: 300ms, fault: host-loss, target: {node: 4}}
expect:
  - {invariant: replica_data}
