# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two shards. An operator sends CLUSTER DELSLOTS and ADDSLOTS to a replica by mistake, and then
# moves it to the other shard.
#
# Valkey and Redis let the replica take the slot, and CLUSTER REPLICATE then fails an assertion.
#
# On a real kernel, these three commands crashed Valkey 9.1.2 and Redis 8.0.6.
#
# Binaries violate: no_crash
version: 1
name: replica_adds_slots
about: A replica that was asked to add a slot can still change its primary.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
workload: {clients: 2, rate: 20, keys: 10}
duration: 15s
timeline:
  - {at: 3s, action: command, target: {node: 2}, command: CLUSTER DELSLOTS 0}
  - {at: 3.01s, action: command, target: {node: 2}, command: CLUSTER ADDSLOTS 0}
  - {at: 3.02s, action: replicate, target: {node: 2}, to: {node: 1}}
expect:
  - {invariant: all}
