# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Seven primaries are isolated for half a minute, while their fourteen replicas, which have no vote,
# can still reach each other. When the partition heals, the suspicions add up, all primaries are
# marked FAIL, and every shard holds an election. The winner may itself have been FAIL a moment ago.
# If it kept that flag for 2 T, the old primary would replace it again, and so on, ten times per
# second. A promotion therefore clears FAIL, and each shard settles in a few rounds.
#
# T = 5s. Of seven shards each elects once, and once again where a stalled stream delayed the claim:
# 10 at most. FAIL flags clear 2 T after they were set, links are back within 25.6s of the heal, the
# rejoin delay is at most 5s: ok within 60s.
#
# Fails with: fail-outlives-promotion
version: 1
name: primaries_alone
about: All primaries are isolated. After the partition heals, each shard settles on one primary.
seed: 3
cluster:
  shards: 7
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 30s, for: 30s, fault: partition, target: {role: primary}, shape: isolate}
expect:
  - {metric: elections-won, max: 10}
  - {state: ok, by: 120s}
  - {state: converged, by: end}
  - {invariant: all}
