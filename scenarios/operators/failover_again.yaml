# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. A replica receives CLUSTER FAILOVER while it cannot reach the other
# voters. The failover times out after 3s, and its election after 2 T = 10s. The operator retries at
# 75s, before the replica's own retry would be due, and the failover succeeds.
#
# T = 5s. The second failover takes one exchange with the primary and one round of votes: 0.5s.
#
# Fails with: V-1274
version: 1
name: failover_again
about: A failed manual failover can be retried immediately.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s, cluster-manual-failover-timeout: 3s}
duration: 180s
timeline:
  - {at: 60s, for: 4s, fault: partition, between: [{node: 3}, {node: [1, 2]}]}
  - {at: 60.5s, action: failover, target: {node: 3}}
  - {at: 75s, action: failover, target: {node: 3}}
expect:
  - {event: manual-failover-timed-out, min: 1}
  - {event: promoted, min: 1, max: 1}
  - {state: converged, by: 80s}
  - {state: converged, by: end}
  - {event: fail-set, never: true}
  - {invariant: all}
