# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards over two zones. The link between the zones flaps eight times, 7s
# down and 7s up. Each outage is shorter than T, but connections stall, and TCP retransmits with
# increasing delays. A node that has waited for T/2 opens a new connection, which gets a reply in
# time.
#
# T = 10s. A stalled connection is tried after 0.2s * (2^k - 1): 6.2s and then 12.6s, beyond T. A
# new one, opened after T/2 = 5s, is tried at 6s and 8s: after the heal, and before T.
#
# Fails with: no-link-reset
version: 1
name: flapping
about: A link that flaps faster than the node timeout causes no failover.
seed: 1
cluster:
  shards: 15
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-node-timeout: 10s}
duration: 300s
timeline:
  - {at: 60s, every: 14s, times: 8, for: 7s, fault: partition, between: [{zone: a}, {zone: b}]}
expect:
  - {event: pfail-set, never: true}
  - {event: fail-set, never: true}
  - {event: election-started, never: true}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
