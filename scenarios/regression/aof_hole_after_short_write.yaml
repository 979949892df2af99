# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# One node. After a rewrite of its append-only file, its disk is full for a moment. It restarts later.
#
# Valkey and Redis open the new file without O_APPEND. They truncate a partial write, but keep their
# position, so the next write leaves a hole. The server goes on acknowledging writes, and cannot load
# the file at its next start. Repairing the file drops everything after the hole.
#
# On a real kernel, with a temporary limit on the file size, Valkey 9.1.2 and Redis 8.0.6 each
# refused to start after a clean shutdown.
#
# Binaries violate: no_crash
version: 1
name: aof_hole_after_short_write
about: A node can load its append-only file after its disk has been full.
seed: 1
cluster:
  shards: 1
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
workload: {clients: 2, rate: 20, keys: 10, persistence: aof-everysec}
duration: 15s
timeline:
  - {at: 4s, action: command, target: {node: 0}, command: BGREWRITEAOF}
  - {at: 6s, for: 500ms, fault: disk-full, target: {node: 0}}
  - {at: 10s, for: 500ms, fault: shutdown, target: {node: 0}}
expect:
  - {invariant: all}
