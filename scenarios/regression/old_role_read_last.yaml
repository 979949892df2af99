# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. Replica 3 starts a manual failover while its messages take
# between 1ms and 1s. Its claim travels on its outbound link, while a reply from before the
# election, in which it is still a replica of node 0, may travel on the other link. A node that
# reads this reply last must ignore all of it, because node 0 is now a replica of node 3. Ignoring
# only part of it makes the two look like each other's replicas until node 3's next heartbeat, T/2
# later.
#
# T = 10s. Request, vote and claim take 1s, 1ms and 1s at most. Views are sampled once per second:
# 3s.
#
# Fails with: V-1777
version: 1
name: old_role_read_last
about: A winner's message from before its election arrives last and is ignored.
seed: 123
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 10s}
duration: 60s
timeline:
  - {at: 25s, for: 4s, fault: delay, target: {node: 3}, direction: to, latency: [1ms, 1s]}
  - {at: 26s, action: failover, target: {node: 3}, mode: force}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: converged, within: 3s, after: 26s}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
