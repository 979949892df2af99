# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three zones, with clients. One zone is lost. Five seconds later a primary in another
# zone restarts from its snapshot, so the data check hands its shard to a replica.
#
# T = 15s. That successor is a voter at once, and the lost primary is replaced within T of the
# handover.
#
# Fails with: votes-expire
version: 1
name: zone_loss_then_crash
about: A primary crashes and hands over just after another zone is lost.
cluster: {shards: 3, replicas_per_shard: 2, zones: [a, b, c]}
workload: {library: jedis-5, clients: 2, rate: 10, keys: 100, reads: 0%}
duration: 200s
timeline:
  - {at: 30s, fault: host-loss, target: {zone: b}}
  - {at: 35s, for: 1s, fault: kill, target: {node: 0}}
expect:
  - {state: served, within: 60s, after: 36s}
  - {invariant: all}
