# A primary that has given away its slots restarts without sync.conf. Its replicas have the record.
version: 1
name: drained_primary_recreates_record
about: 'sync_rules: node 3: a term has been won twice'
seed: 219
cluster:
  shards: 4
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: sets}}
duration: 29s
timeline:
  - {at: 4s, during: ops, delay: 268ms, for: 4s, fault: kill, target: {role: primary}, with_sync_conf: false}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 3}, mode: atomic, to: {role: primary, shard: 0}, slots: 12288-16383}
expect:
  - {invariant: sync_rules}
