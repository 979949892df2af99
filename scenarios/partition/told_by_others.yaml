# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. Primary 0 dies and its replica takes over. When the old primary returns,
# the two cannot reach each other. It claims its slots with its old epoch, the other nodes reply
# with an UPDATE, and it becomes a replica of a successor that it cannot reach. The partition lasts
# until the end, so only the UPDATE can have informed it.
#
# T = 5s. The old primary returns at 90s, its first heartbeats go out at once, and a node that it
# pings answers with an UPDATE; the rest of the minute proves that it stays so.
#
# Fails with: no-update
version: 1
name: told_by_others
about: An old primary that cannot reach its successor learns of it from other nodes.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 60s, for: 30s, fault: kill, target: {node: 0}}
  - {at: 85s, fault: partition, between: [{node: 0}, {node: 5}]}
expect:
  - {event: became-replica, min: 1, max: 1}
  - {event: election-won, min: 1, max: 1}
  - {state: ok, by: end}
  - {invariant: all}
