# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. No packets reach primary 0. Its own packets would pass, but its
# connections need ACKs, so it looks dead to the others. It suspects all other nodes, but cannot
# mark any of them FAIL without their reports.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T = 8.5s, the election takes 2 D, plus 0.5s for votes and
# cron ticks: 9.4s.
#
# Fails with: fail-alone
version: 1
name: one_way_in
about: A primary that can only send is replaced, and causes no other failover.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 60s, fault: partition, target: {node: 0}, direction: from}
expect:
  - {state: covered, within: 9.4s, after: 60s}
  - {event: election-won, min: 1, max: 1}
  - {event: became-replica, min: 1, max: 1}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
