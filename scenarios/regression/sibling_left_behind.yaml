# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. Replica 3 takes over from node 0 in a manual failover while
# it is partitioned from its sibling, node 4. Node 4 learns of the failover only from node 0, which
# is now a replica of node 3. It must follow node 3 too.
#
# If it only notes that node 0 has no slots any more, it stays a replica of a replica. The winner's
# claim, which comes later, takes no slot from its primary and so does not move it.
#
# T = 5s. Both nodes change their primary once.
#
# Fails with: R-15472
version: 1
name: sibling_left_behind
about: A replica that learns of a failover only from the old primary follows the new one.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 90s
timeline:
  - {at: 29s, for: 4s, fault: partition, between: [{node: 3}, {node: 4}]}
  - {at: 30s, action: failover, target: {node: 3}}
expect:
  - {event: promoted, min: 1, max: 1}
  - {event: became-replica, min: 2, max: 2}
  - {state: converged, by: 38s}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
