# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary and its replica. The replica gets CLUSTER RESET while its writes are paused.
#
# Valkey 9.1 flushes its data, tries to propagate that in spite of the pause, and fails an assertion.
# CLUSTER REPLICATE NO ONE does the same. Redis has had this crash since 8.12, which fixed reset_keeps_aof.
#
# On a real kernel with Valkey 9.1.2, an append-only file and no save points,
# the replica crashed in 2 of 2 runs.
#
# Binaries violate: no_crash
version: 1
name: reset_during_pause
about: A replica whose writes are paused survives CLUSTER RESET.
seed: 1
cluster:
  shards: 1
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 2, rate: 20, keys: 10, persistence: aof-everysec}
duration: 10s
timeline:
  - {at: 5s, action: command, target: {node: 1}, command: CLIENT PAUSE 1000 WRITE}
  - {at: 5.5s, action: command, target: {node: 1}, command: CLUSTER RESET SOFT}
expect:
  - {invariant: all}
