# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes that have just met and have no data, so every offset is 0. An operator starts a manual
# failover. The paused primary's offset of 0 is a valid offset, and the replica has reached it.
#
# T = 5s. One exchange with the primary and one round of votes: 0.5s, done long before 5s are over.
#
# Fails with: R-8435
version: 1
name: failover_new_cluster
about: A manual failover works in a cluster without data.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
  start: meet
duration: 180s
timeline:
  - {at: 8s, action: failover, target: {node: 3}}
expect:
  - {event: manual-failover-timed-out, never: true}
  - {event: promoted, min: 1, max: 1}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
