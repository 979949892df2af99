# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with slow disks. Two planned failovers begin at once, and take about as long as their
# timeout allows.
#
# A replica of Valkey or Redis wins in time, but its primary reaches its own timeout before it has
# read that. It ends the pause and acknowledges the waiting writes, which its successor never gets.
#
# Binaries violate: kept_writes
version: 1
name: pause_ends_before_handover
about: A planned failover that finishes just before its timeout loses nothing.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-manual-failover-timeout: 700ms, cluster-node-timeout: 2s}
disk: {fsync: 200ms}
workload: {clients: 10, rate: 50, keys: 100, persistence: all}
duration: 10s
timeline:
  - {at: 4s, action: failover, target: {node: [3, 4]}}
expect:
  - {invariant: kept_writes}
