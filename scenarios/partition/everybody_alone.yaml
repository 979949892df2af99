# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A switch fails for half a minute and isolates all twelve nodes. There is no quorum, so there is no
# FAIL and no election, and every primary stops serving after T. When the partition heals, all nodes
# still suspect each other, and the first messages carry these suspicions before the suspects have
# replied. They add up to quorums, so live nodes are marked FAIL and replicas are elected. This
# costs a few seconds, after which all flags clear and all views agree.
#
# T = 5s. Primaries notice that they are in a minority T after the last answer, at most 1.5 T after
# the partition. FAIL on a primary that still has its slots clears 2 T after it was set; stalled
# streams go on with the next retransmission, at most as late again as the pause before it (25.6s of
# 30s); the rejoin delay is at most 5s: ok within 60s of the heal.
#
# Fails with: fail-never-cleared
version: 1
name: everybody_alone
about: All nodes are isolated and stop serving. Healing the partition briefly marks live nodes FAIL.
seed: 2
cluster:
  shards: 6
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 60s, for: 30s, fault: partition, target: {all: true}, shape: isolate}
expect:
  - {event: state-changed, min: 24}
  - {state: ok, by: 150s}
  - {state: converged, by: end}
  - {invariant: all}
