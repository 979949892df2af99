# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three, under Valkey 8.0 rules. Primaries 1 and 2 cannot reach each
# other, but the replicas reach both. Then primary 0 dies. Each voter has only its own suspicion.
# The replicas have both reports and broadcast the FAIL, which is the only way for the voters to
# learn of it.
#
# T = 5s, D = 500ms, fixed before 9.0. FAIL comes within 1.7 T = 8.5s. Replicas start within 2 D,
# the second one 1s later, plus 0.5s for votes and cron ticks: 11s.
#
# Fails with: R-7395
version: 1
name: bridge
about: Two voters that cannot reach each other elect a successor, because replicas broadcast the FAIL.
seed: 1
rules: valkey-8.0
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 60s, fault: partition, between: [{node: 1}, {node: 2}]}
  - {at: 80s, fault: kill, target: {node: 0}}
expect:
  - {event: election-won, min: 1, max: 1}
  - {state: covered, within: 11s, after: 80s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
