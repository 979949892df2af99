# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes in six shards. Two primaries cannot reach each other, but all other nodes reach both.
# Each suspects the other while the partition lasts, and nothing more happens, because FAIL needs
# four of six voters.
#
# T = 5s. The partition lasts 12 T, far longer than any failure report.
#
# Fails with: fail-alone
version: 1
name: one_suspicion
about: Two primaries that cannot reach each other stay in the cluster, because the others reach both.
seed: 1
cluster:
  shards: 6
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 60s, fault: partition, between: [{node: 0}, {node: 1}]}
expect:
  - {event: pfail-set, min: 2}
  - {event: pfail-cleared, min: 2}
  - {event: fail-set, never: true}
  - {event: election-started, never: true}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
