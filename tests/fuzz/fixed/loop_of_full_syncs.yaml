version: 1
name: loop_of_full_syncs
about: 'fit_replica: node 3 starts an election with data that is 53 s old'
seed: 993
rules: valkey-9.0
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 3s}
replication: {write_rate: 1MB/s}
data: {size_per_shard: 1MB, migrate_speed: 50MB/s, backlog: 16KiB, output_buffer_limit: 100kB}
duration: 274s
timeline:
  - {at: 201s, fault: host-loss, target: {node: 0}}
expect:
  - {invariant: fit_replica}
