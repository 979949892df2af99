# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Three nodes. A primary without a replica needs 16s to restart.
#
# T = 15s. It is marked FAIL, but its first answer clears that, and it serves 2s after its start.
#
# Fails with: fail-without-successor
version: 1
name: slow_restart_without_replica
about: A primary that no replica can replace is no longer FAIL once it answers.
cluster: {shards: 3, replicas_per_shard: 0}
replication: {write_rate: 100KB/s}
duration: 120s
timeline:
  - {at: 30s, for: 16s, fault: kill, target: {node: 0}}
expect:
  - {state: served, within: 5s, after: 46s}
  - {invariant: all}
