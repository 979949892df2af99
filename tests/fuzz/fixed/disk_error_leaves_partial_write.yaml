version: 1
name: fuzz_181
about: 'kept_writes: a write is lost, as no node serves its key after all faults have ended; node 1 acknowledged it for key:2 at 1.937 s'
seed: 181
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
replication: {lag: 200ms}
workload: {clients: 1, rate: 1, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: aof-always, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 15s
timeline:
  - {at: 4s, for: 5s, fault: disk-error, target: {node: 1}}
  - {at: 10s, action: restart, target: {node: 1}}
expect:
  - {invariant: kept_writes}
