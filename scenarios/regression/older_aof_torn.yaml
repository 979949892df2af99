# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# One node with a slow disk. The power fails just after a rewrite of its append-only file has begun.
#
# Valkey saves the manifest with the new file before it syncs the previous one. If that is
# torn, the server exits at its start in spite of aof-load-truncated, since it is not the last file.
#
# Binaries violate: no_crash
version: 1
name: older_aof_torn
about: A node starts after a power loss at the beginning of a rewrite.
seed: 1
cluster:
  shards: 1
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
disk: {fsync: 200ms}
workload: {clients: 2, rate: 20, keys: 10, persistence: aof-no}
duration: 12s
timeline:
  - {at: 5s, action: command, target: {node: 0}, command: BGREWRITEAOF}
  - {at: 5.5s, for: 500ms, fault: host-loss, target: {node: 0}}
expect:
  - {invariant: all}
