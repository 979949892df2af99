# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Forty-two nodes in 21 shards. Ten primaries die at once, and the remaining eleven are exactly a
# quorum. All of them must report a dead node, and one node must receive all eleven reports before
# the first expires. Heartbeats therefore mention every suspected node, not only a random sample.
# Otherwise, reports expire as fast as new ones arrive, and shards with a healthy replica stay down
# for minutes.
#
# T = 5s, D = 167ms, K = 10. Reports last 2 T. The last voter suspects within 1.5 T, and in another
# 0.4 T all are heard: 9.5s. Shards go one after the other, most of them before the last is FAIL: K
# D / 4 + 2 D = 0.8s, plus 0.5s for votes and cron ticks: 10.8s.
#
# Fails with: R-2285
version: 1
name: last_voters
about: Almost half of the primaries die at once, and the rest is just enough to replace them.
seed: 1
cluster:
  shards: 21
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 60s, fault: kill, target: {role: primary, count: 10}}
expect:
  - {event: election-won, min: 10}
  - {state: covered, within: 10.8s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
