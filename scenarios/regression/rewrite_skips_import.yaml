# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two shards without an RDB preamble in their append-only files. The target of an atomic slot
# migration rewrites these files during the import.
#
# The rewrite of Valkey 9.1 then skips the keys that are being imported. The migration succeeds and
# the source deletes its keys, so they are lost when the target restarts.
#
# On a real kernel, with appendfsync always, Valkey 9.1.2 lost 5 of 5 keys at a clean restart, and
# none with aof-use-rdb-preamble yes.
#
# Binaries violate: restored_data
version: 1
name: rewrite_skips_import
about: A rewrite of the append-only files during a slot import keeps the imported keys.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload: {clients: 2, rate: 30, keys: 30, persistence: aof-everysec, server: {aof-use-rdb-preamble: no}}
duration: 10s
timeline:
  - {at: 2s, for: 6s, fault: delay, between: [{node: 0}, {node: 1}], latency: 200ms}
  - {at: 3s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-5000}
  - {at: 4800ms, action: command, target: {node: 1}, command: BGREWRITEAOF}
expect:
  - {invariant: all}
