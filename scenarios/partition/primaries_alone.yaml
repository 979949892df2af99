# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Seven primaries lose sight of everybody and of each other for half a minute; their fourteen
# replicas still see each other, and have no vote. At the heal everybody's suspicions meet: all
# primaries become FAIL, and each shard elects. A replica that was FAIL itself a moment ago may win;
# were that flag to stay on it for 2 T, the primary that it replaced would replace it again, and so
# on, ten times in a second. Who is promoted is FAIL no longer: each shard settles in a few rounds.
#
# T = 5s. Of seven shards each elects once, and once again where a stalled stream held back the
# news: 10 at most. FAIL flags clear 2 T after they were set, links are back within 25.6s
# of the heal, the rejoin delay is at most 5s: ok within 60s.
#
# Fails with: fail-outlives-promotion
version: 1
name: primaries_alone
about: All primaries are cut off from everybody; after the heal each shard settles, none swaps to and fro.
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
