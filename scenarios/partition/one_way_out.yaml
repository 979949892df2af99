# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. Primary 0 can receive but not send, so it is replaced as if it were
# dead. It learns of this immediately and becomes a replica, even before the partition heals.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T = 8.5s, the election takes 2 D, plus 0.5s for votes and
# cron ticks: 9.4s.
#
# Fails with: no-demotion
version: 1
name: one_way_out
about: A primary that can only receive is replaced.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 60s, fault: partition, target: {node: 0}, direction: to}
expect:
  - {state: covered, within: 9.4s, after: 60s}
  - {event: election-won, min: 1, max: 1}
  - {event: became-replica, min: 1, max: 1}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
