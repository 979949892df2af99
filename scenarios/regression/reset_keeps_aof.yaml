# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Three shards with append-only files. An operator resets a replica.
#
# Valkey and Redis empty its memory, but not its append-only files, so the keys return at its next
# start.
#
# On a real kernel, Valkey 9.1.2 had no key after the reset, and its old one after a restart.
#
# Binaries violate: restored_data
version: 1
name: reset_keeps_aof
about: CLUSTER RESET also removes the keys of a replica from its append-only files.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 2, rate: 30, keys: 30, persistence: aof-everysec}
duration: 8s
timeline:
  - {at: 3s, action: reset, target: {node: 3}}
expect:
  - {invariant: all}
