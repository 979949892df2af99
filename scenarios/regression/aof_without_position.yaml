# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary loses power, and with it the unsynced end of its append-only file. Its replica has all
# writes, rewrites its own file without an RDB preamble, and restarts. That file must still record
# the replication offset. Otherwise, the primary finds no replica with newer data, and the full sync
# deletes the only copy.
#
# Fails with: rewrite-drops-position
version: 1
name: aof_without_position
about: A replica keeps its replication offset through an AOF rewrite without an RDB preamble.
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 20, keys: 30, reads: 30%, persistence: aof-no, server: {aof-use-rdb-preamble: no}}
duration: 15s
timeline:
  - {at: 5s, for: 2s, fault: host-loss, target: {node: 2}}
  - {at: 5200ms, action: command, target: {node: 5}, command: BGREWRITEAOF}
  - {at: 5500ms, for: 1500ms, fault: kill, target: {node: 5}}
expect:
  - {invariant: all}
