# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A Valkey replica wins a planned failover and is paused before it can announce that. Its primary,
# whose disk is full, resumes with a higher epoch that it cannot save. The replica returns and serves
# behind a partition from the primary, whose disk then recovers.
#
# The primary has withdrawn that epoch, and learns of its successor before it takes another one.
# Otherwise it would undo the successor's writes.
#
# Fails with: late-claim-stands
version: 1
name: withdrawn_epoch
about: An epoch that was saved late does not undo the writes of a Valkey successor.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 3s}
  nodes:
    - {target: {node: 3}, rules: valkey-9.1}
workload: {clients: 6, rate: 30, keys: 100, reads: 30%}
duration: 80s
timeline:
  - {at: 19s, for: 31s, fault: disk-full, target: {node: 0}}
  - {at: 20s, action: failover, target: {node: 3}}
  - {at: [20s, 22s], when: election-won, for: 13s, fault: pause, target: {node: 3}}
  - {at: 25s, for: 30s, fault: partition, between: [{node: 0}, {node: 3}]}
expect:
  - {event: epoch-withdrawn, min: 1}
  - {metric: client-lost-writes, max: 0}
  - {state: ok, by: end}
  - {invariant: all}
