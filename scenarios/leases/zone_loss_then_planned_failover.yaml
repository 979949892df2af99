# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three zones. One zone is lost, and five seconds later another shard gets a plain
# CLUSTER FAILOVER.
#
# T = 15s. Its successor is a voter at once, and the lost primary is replaced within T of that
# failover.
#
# Fails with: votes-expire
version: 1
name: zone_loss_then_planned_failover
about: A plain CLUSTER FAILOVER comes just after another zone is lost.
cluster: {shards: 3, replicas_per_shard: 2, zones: [a, b, c]}
replication: {write_rate: 100KB/s}
duration: 200s
timeline:
  - {at: 30s, fault: host-loss, target: {zone: b}}
  - {at: 35s, action: failover, target: {node: 4}}
expect:
  - {state: served, within: 45s, after: 35s}
  - {invariant: all}
