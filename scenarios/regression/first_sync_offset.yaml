# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A shard restarts empty, and takes writes before its replica's first full sync. Then both nodes are
# killed, and the replica's RDB file from that sync is the only copy. A replica that restarts at
# offset 0 counts as one that has never synchronized, so the sync must leave it at a higher offset.
# Otherwise the empty primary serves, and the next full sync deletes the keys.
#
# Fails with: first-sync-at-zero
version: 1
name: first_sync_offset
about: A replica that restarts with the RDB file of a first full sync is newer than an empty primary.
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 20, keys: 30, reads: 30%, server: {repl-diskless-sync-delay: 4}}
duration: 25s
timeline:
  - {at: 4s, for: 500ms, fault: kill, target: {shard: 0}}
  - {at: 13s, for: 500ms, fault: kill, target: {shard: 0}}
expect:
  - {invariant: all}
