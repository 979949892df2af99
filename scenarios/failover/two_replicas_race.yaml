# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen nodes in five shards of three. A primary with two replicas dies: both could take over,
# exactly one does, and the other one follows it.
#
# T = 15s is the node timeout, D = min(T/30, 500ms) = 500ms the unit of election delays. FAIL comes
# within 1.7 T: the last voter pings T/2 after the previous reply and waits T, and collecting the
# reports takes 0.2 T. The replica of rank 0 starts within 2 D and the other one 2 D later; even if
# that one had to win, 1.7 T + 4 D + 0.5s = 28s.
#
# Fails with: winner-without-quorum
version: 1
name: two_replicas_race
about: Two replicas of a dead primary may ask for votes; exactly one wins.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 2
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 120s
timeline:
  - {at: 60s, fault: kill, target: {shard: 0, role: primary}}
expect:
  - {event: election-won, min: 1, max: 1}
  - {metric: elections, min: 1, max: 1}
  - {event: promoted, min: 1, max: 1}
  - {state: covered, within: 28s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
