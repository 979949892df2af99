# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. A replica's disk stalls for 50s, during which its primary is killed.
#
# T = 15s. Its election expires before the request has left. It starts the next one without waiting
# for 4 T, and wins when the stall ends.
#
# Fails with: lost-vote-waits
version: 1
name: votes_after_disk_stall
about: An election that expired behind a stalled disk is repeated at once.
cluster: {shards: 3, replicas_per_shard: 1}
replication: {write_rate: 100KB/s}
duration: 150s
timeline:
  - {at: 30s, for: 50s, fault: disk-stall, target: {node: 3}}
  - {at: 31s, fault: kill, target: {node: 0}}
expect:
  - {state: served, within: 5s, after: 80s}
  - {invariant: all}
