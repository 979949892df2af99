# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. A primary is lost, and a stalled disk delays the second vote for its replica. The first
# voter's machine is lost in between.
#
# T = 15s. That vote still binds, so the winner is a voter at once, and the lost voter is replaced T
# after its loss.
#
# Fails with: votes-expire
version: 1
name: voter_lost_after_voting
about: A voter is lost between its vote and the result.
cluster: {shards: 3, replicas_per_shard: 1}
replication: {write_rate: 100KB/s}
duration: 240s
timeline:
  - {at: 30s, fault: host-loss, target: {node: 2}}
  - {at: 40s, for: 20s, fault: disk-stall, target: {node: 1}}
  - {at: 56s, fault: host-loss, target: {node: 0}}
expect:
  - {state: served, within: 60s, after: 60s}
  - {invariant: all}
