# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes, few enough for real processes on one machine. Three primaries are killed; later three
# others stand still for good, which is as near to a lost machine as one machine comes.
#
# T = 5s. The limits leave room for the releases.
#
# Fails with: fail-alone
version: 1
name: real_failover
about: Failover times of real servers, after a kill and after a silence.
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
