# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Four nodes. Primary 0 imports slots atomically, and its writes are paused, as they also are during
# a shutdown or a manual failover. The source then crashes.
#
# Valkey 9.1 replicates the end of the failed import in spite of the pause, and fails an assertion
# in propagateNow. One crash thus takes the primaries of two shards.
#
# On a real kernel with Valkey 9.1.2, the target crashed in 2 of 2 runs.
#
# Binaries violate: no_crash
version: 1
name: import_fails_during_pause
about: A primary whose writes are paused survives the failure of its slot import.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
network: {latency: 50ms}
workload: {clients: 2, rate: 20, keys: 30, persistence: aof-always}
duration: 15s
timeline:
  - {at: 5s, action: migrate-slots, mode: atomic, target: {node: 1}, to: {node: 0}, slots: 8192-9000}
  - {at: 5.45s, action: command, target: {node: 0}, command: CLIENT PAUSE 1000 WRITE}
  - {at: 5.55s, for: 1s, fault: kill, target: {node: 1}}
expect:
  - {invariant: all}
