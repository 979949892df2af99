# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes with a node timeout of one second. Each node must hear about every other node twice
# per second, and failure reports last two seconds, so gossip matters more than with a long timeout.
#
# T = 1s, D = min(T/30, 500ms) = 33ms. PFAIL comes within 1.5 T and two ticks of 100ms, FAIL within
# 1.7 T and two ticks: 1.9s. The election takes 2 D at most, votes and two ticks 0.2s: 2.2s.
#
# Fails with: R-2285
version: 1
name: short_timeout
about: With a node timeout of one second, a dead primary is replaced in about two.
seed: 1
cluster:
  shards: 30
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 90s
timeline:
  - {at: 10s, every: 5s, times: 4, fault: kill, target: {role: primary, one: true}}
expect:
  - {metric: fail.max, max: 1.9s}
  - {metric: outage.max, max: 2.2s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
