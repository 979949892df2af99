# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes, few enough to run as real processes on one machine. Three primaries are killed.
# Later, three others are paused permanently, which is the closest that a single machine can come to
# losing a host.
#
# T = 5s. The limits allow for Valkey and Redis.
#
# Fails with: fail-alone
version: 1
name: real_failover
about: Failover times of real servers after a kill and after a pause.
seed: 1
cluster:
  shards: 30
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 38s
timeline:
  - {at: [10s, 12.5s], fault: kill, target: {node: [0, 1, 2]}}
  - {at: [24s, 26.5s], fault: pause, target: {node: [3, 4, 5]}}
expect:
  - {state: covered, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
