# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Eight nodes in four shards, partitioned into two halves of two shards. A quorum is three of four
# voters, and neither half has one. No node is marked FAIL or elected. Both halves stop serving, and
# resume unchanged after the partition.
#
# T = 5s. Both halves report cluster_state:fail within 1.5 T. After the heal, the bus opens new
# connections within T/5, the last suspicion clears within T/2, and primaries then wait 5s, so 60s
# is ample.
#
# Fails with: quorum-of-the-living
version: 1
name: even_halves
about: Neither of two equal halves has a quorum, so nothing changes.
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 60s, for: 60s, fault: partition, between: [{shard: [0, 1]}, {shard: [2, 3]}]}
expect:
  - {event: fail-set, never: true}
  - {event: election-started, never: true}
  - {event: state-changed, min: 16}
  - {state: ok, by: 140s}
  - {state: converged, by: end}
  - {invariant: all}
