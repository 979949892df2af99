# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. One primary is partitioned from all other nodes for a minute. The
# majority replaces it, and after the heal it becomes a replica of its successor.
#
# T = 15s is the node timeout, D = min(T/30, 500ms) = 500ms the unit of election delays. FAIL comes
# within 1.7 T: the last voter pings T/2 after the previous reply and waits T, and collecting the
# reports takes 0.2 T. The election takes 2 D at most, plus 0.5s for votes and cron ticks: 1.7 T + 2
# D + 0.5s = 27s, well before the heal. After the heal 60s = 4 T are left to agree.
#
# Fails with: no-demotion
version: 1
name: minority_primary
about: An isolated primary is replaced, and becomes a replica after the partition heals.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
  between_zones: {latency: {p50: 800us, p99: 3ms}}
duration: 180s
timeline:
  - {at: 60s, for: 60s, fault: partition, target: {node: 0}}
expect:
  - {state: covered, within: 27s, after: 60s}
  - {event: election-won, min: 1, max: 1}
  - {event: became-replica, min: 1}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
