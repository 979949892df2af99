# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes in twenty shards of three; a quarter of all nodes, about five primaries among them,
# die at the same instant, and no shard loses its last node. This is a small version of the other
# storms.
#
# T = 15s, D = 500ms, K <= 9. At least 11 of 20 voters are left and 11 are needed; with five dead
# ones three of four must suspect, and be heard by one node: 1.9 T = 28.5s. Shards go one after the
# other, most before the last is FAIL: K D / 4 + 2 D, plus 0.5s for votes and cron ticks: 31s. One
# seed in a hundred kills ten primaries and leaves no quorum.
#
# Fails with: R-2285
version: 1
name: quarter_of_60
about: A quarter of 60 nodes dies at once; every shard has a survivor and must be served again.
seed: 1
cluster:
  shards: 20
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 180s
timeline:
  - {at: 60s, fault: kill, target: {percent: 25%, of: nodes, keep_one_per_shard: true}}
expect:
  - {metric: victims, min: 15, max: 15}
  - {metric: lost-shards, max: 0}
  - {metric: fail.max, max: 28.5s}
  - {state: covered, within: 31s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
