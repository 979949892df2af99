# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards, 150ms apart, under Valkey 9.0 rules. Six primaries die at once.
# The shards take turns, but the gap is shorter than a request's latency, so elections collide. The
# loser of an epoch sees the winner's claim and retries immediately, instead of after 4 T = 20s.
#
# T = 5s, D = 167ms, K = 6, the one-way latency is L = 150ms. FAIL comes within 1.7 T and 2 L: 8.8s.
# A round takes its place r D, up to 2 D, and 2 L for the votes: K D + 2 D + 2 L = 1.7s. A lost one
# costs 2 D + 3 L = 0.8s more, and three of them in a row are rare: 2.4s, ticks 0.2s. Sum 13.1s.
#
# Fails with: V-1009
version: 1
name: lost_round
about: An election that lost its epoch to another shard restarts immediately.
seed: 1
rules: valkey-9.0
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
network:
  latency: 150ms
duration: 180s
timeline:
  - {at: 60s, fault: kill, target: {role: primary, count: 6}}
expect:
  - {metric: fail.max, max: 8.8s}
  - {state: covered, within: 13.1s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
