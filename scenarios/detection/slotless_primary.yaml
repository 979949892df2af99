# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Three primaries with slots and one without, such as a node that was just added. Primary 1 and the
# empty primary are partitioned from primary 0 only. Both suspect it, but only one is a voter, and
# FAIL needs two of three, so nothing may happen.
#
# T = 5s. The empty primary is a replica that was reset and met again, 25s before the partition, 5
# T.
#
# Fails with: V-634
version: 1
name: slotless_primary
about: A primary without slots does not count toward the FAIL quorum.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 30s, action: reset, target: {node: 8}, mode: hard}
  - {at: 35s, action: meet, target: {node: 8}, to: {node: 2}}
  - {at: 60s, for: 30s, fault: partition, between: [{node: 0}, {node: [1, 8]}]}
expect:
  - {event: pfail-set, min: 2}
  - {event: promoted, never: true}
  - {event: election-started, never: true}
  - {metric: false-fails, max: 0}
  - {state: converged, by: end}
  - {invariant: all}
