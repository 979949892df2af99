version: 1
name: partial_sync_beyond_output_limit
about: 'kept_writes: a write is lost, as no node serves its key after all faults have ended; node 0 acknowledged it for key:0 at 0.062 s'
seed: 701442
cluster:
  shards: 1
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 20, keys: 1, reads: 30%, value_size: 20000, timeout: 500ms, refresh_every: 500ms, server: {client-output-buffer-limit: replica 256kb 128kb 1, min-sync-replicas: 1, repl-backlog-size: 16kb, sync-replica-timeout: 300, sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 24s
timeline:
  - {at: 11.4s, for: 3.3s, fault: partition, between: [{node: 0}, {node: 1}, {node: 2}]}
expect:
  - {invariant: kept_writes}
