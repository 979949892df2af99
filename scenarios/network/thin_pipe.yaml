# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes in thirty shards over two zones. The bandwidth between the zones drops to 64 kbit/s
# per pair of nodes, so a 3 kB heartbeat takes 0.4s. Gossip is slower, but no live node is marked
# FAIL, and a primary that dies is still replaced in time.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T = 8.5s and two transmissions of 0.4s; the election
# takes 2 D, votes of 2.3 kB 0.3s each way, plus 0.5s for cron ticks: 10.9s.
#
# Fails with: no-due-pings
version: 1
name: thin_pipe
about: Failover works over links of 64 kbit/s.
seed: 1
cluster:
  shards: 30
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-node-timeout: 5s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 180s
timeline:
  - {at: 50s, for: 60s, fault: bandwidth, between: [{zone: a}, {zone: b}], rate: 64kbit}
  - {at: 60s, fault: kill, target: {node: 0}}
expect:
  - {metric: fail.max, max: 9.3s}
  - {state: covered, within: 10.9s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
