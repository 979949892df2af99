# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Shard 1 has a planned failover, of which the replica of shard 0 hears late. A slot then moves from shard 0
# to the new primary.
#
# Valkey 9.1 replicates CLUSTER SETSLOT, and the replica validates it against its own view, in which the
# target is still a replica. It logs a critical error, and lacks the slot's state if it is promoted.
#
# Binaries violate: no_alarm
version: 1
name: setslot_after_failover
about: A replica accepts its primary's CLUSTER SETSLOT before it has heard of the target's promotion.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 3s}
duration: 10s
timeline:
  - {at: 6s, for: 1500ms, fault: partition, between: [{node: 3}, {shard: 1}]}
  - {at: 6.1s, action: failover, target: {node: 4}}
  - {at: 6.7s, action: migrate-slots, target: {node: 0}, to: {node: 4}, slots: 0}
expect:
  - {invariant: all}
