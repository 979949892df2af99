# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes. Primary 2 dies and is replaced. An operator then tells a replica to replicate the dead
# node, which is still a primary in every node table. Since 8.0, Valkey elects that replica without
# slots, so the shard permanently has two primaries and one replica fewer.
#
# On a real kernel with Valkey 9.1.2, 9 nodes, T = 2 s: after CLUSTER REPLICATE of the dead node,
# the replica became a primary without slots in the successor's shard.
#
# Fails with: V-2261
version: 1
name: replaced_primary
about: A replica of a primary that was replaced follows the successor.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s, cluster-replica-validity-factor: 0}
duration: 110s
timeline:
  - {at: 20s, fault: kill, target: {node: 2}}
  - {at: 30s, action: replicate, target: {role: replica, shard: 2, one: true}, to: {node: 2}}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: ok, by: end}
  - {invariant: all}
