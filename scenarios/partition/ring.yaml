# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen primaries form a ring, and each is partitioned from the distant ones, so each reaches a
# different nine of the fifteen. Every primary is suspected by six others. Even with one more
# suspicion, that is below the quorum of eight, so none may be marked FAIL. The replicas reach all
# nodes and relay the reports.
#
# Fails with: fail-alone
version: 1
name: ring
about: Every primary reaches a different majority, which causes suspicions but no FAIL.
seed: 1
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 60s, for: 60s, fault: partition, target: {role: primary}, shape: ring}
expect:
  - {event: pfail-set, min: 15}
  - {event: fail-set, never: true}
  - {state: ok, by: 119s}
  - {state: converged, by: end}
  - {invariant: all}
