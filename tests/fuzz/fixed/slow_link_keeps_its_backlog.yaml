version: 1
name: fuzz_1500000175
about: 'replica_progress: a replica does not get in sync after all faults have ended; node 3 stays behind node 0'
seed: 1500000175
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 2s}
replication: {lag: 200ms}
workload: {clients: 1, rate: 20, keys: 1, reads: 30%, value_size: 20000, mixed: {clients: 1, rate: 1, tags: 1, commands: lists}}
duration: 20s
timeline:
  - {at: 10s, fault: bandwidth, between: [{zone: a}, {zone: [b, c]}], rate: 8kB/s}
expect:
  - {invariant: replica_progress}
