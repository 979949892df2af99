# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# One shard with dual-channel replication and append-only files. The replica restarts, and clients
# write during its full sync.
#
# Valkey 9.1 reuses the snapshot of the sync as the base of the append-only files. It applies the
# writes that it has buffered meanwhile before it turns these files on again, so they are in none of
# them. If the replica is promoted and restarts before its next rewrite, they are lost.
#
# On a real kernel, with appendfsync always, Valkey 9.1.2 lost 34 of 34 and 35 of 36 such writes at a
# clean restart, and none without dual-channel replication.
#
# Binaries violate: restored_data
version: 1
name: dual_channel_skips_aof
about: The append-only files of a replica have the writes that arrived during its full sync.
seed: 1
cluster:
  shards: 1
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload:
  clients: 2
  rate: 20
  keys: 10
  persistence: aof-always
  server: {dual-channel-replication-enabled: yes, rdb-key-save-delay: 100000, repl-diskless-sync-delay: 0}
duration: 12s
timeline:
  - {at: 4s, action: restart, target: {node: 1}}
expect:
  - {invariant: all}
