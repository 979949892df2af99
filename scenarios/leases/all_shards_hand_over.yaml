# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes. Every replica gets a plain CLUSTER FAILOVER at the same moment, so every voter is
# fenced.
#
# T = 15s. A candidate that is blocked by those fences asks its rivals to withdraw. They try again
# one after the other, within the failover's timeout of 5s.
#
# Fails with: no-demotion
version: 1
name: all_shards_hand_over
about: Planned failovers in all shards at once do not block each other.
cluster: {shards: 5, replicas_per_shard: 1}
duration: 80s
timeline:
  - {at: 20s, action: failover, target: {node: 5-9}}
expect:
  - {event: promoted, min: 5, max: 5}
  - {event: became-replica, min: 5, max: 5}
  - {state: served, by: end}
  - {invariant: all}
