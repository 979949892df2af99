# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# One node without an RDB preamble in its append-only files. Consumers read from capped streams, so
# some messages are trimmed while they are pending.
#
# A rewrite of Valkey 9.1 restores pending entries with XCLAIM, which skips a deleted message. After
# a restart, the consumer group no longer shows that such a message was never acknowledged.
#
# On a real kernel, Valkey 9.1.2 had 1 of 2 pending entries after XDEL, a rewrite and a clean restart,
# and both with aof-use-rdb-preamble yes.
#
# Binaries violate: restored_data
version: 1
name: rewrite_drops_pending
about: A rewrite of the append-only files keeps the pending entries of deleted messages.
seed: 1
cluster:
  shards: 1
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload:
  clients: 2
  rate: 20
  keys: 10
  persistence: aof-everysec
  server: {aof-use-rdb-preamble: no}
  mixed: {tags: 8, rate: 40, commands: [streams]}
duration: 8s
timeline:
  - {at: 7.8s, action: command, target: {node: 0}, command: BGREWRITEAOF}
expect:
  - {invariant: all}
