# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Primary 0 is cut off and marked FAIL. Its replica, node 3, is cut off too as it requests votes, so
# its election fails. The primary returns and the voters clear its FAIL. Later the replica reaches
# the voters again, but not its primary. If its next request still forces their votes, it replaces
# a primary that has been accepting writes all the time.
#
# Fails with: V-5446
version: 1
name: retry_against_live_primary
about: A replica that alone misses its primary cannot force the voters to replace it.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-replica-validity-factor: 0}
replication: {write_rate: 100KB/s}
network:
  latency: 2ms
duration: 60s
timeline:
  - {at: 15s, for: 30s, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 15s, for: 5s, fault: partition, between: [{node: 0}, {node: [1, 2]}]}
  - {at: [15s, 20s], when: election-started, for: 7s, fault: partition, between: [{node: 3}, {node: [1, 2]}]}
expect:
  - {event: election-started, min: 2}
  - {event: election-won, never: true}
  - {state: converged, by: end}
  - {invariant: all}
