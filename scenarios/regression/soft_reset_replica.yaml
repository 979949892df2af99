# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Three primaries serve all slots. Nodes 3 and 4 form a new shard without slots, with 4 as the
# replica of 3. Each got its own epoch when the cluster was created, and node 4's is higher.
#
# The operator then removes node 4 with CLUSTER RESET SOFT. The others still know it, and learn that
# it is a primary without slots. If it kept its shard ID, node 3 would treat it as that shard's
# newer primary and follow it, which would swap their roles. It therefore takes a new shard ID.
#
# T = 2s. Only node 4 ever becomes a replica, at 10s. The MEET at 32s brings it back as a primary.
#
# Fails with: V-2989
version: 1
name: soft_reset_replica
about: After a soft reset of an empty shard's replica, its primary stays a primary.
seed: 1
cluster:
  config: {cluster-node-timeout: 2s}
  start:
    cluster_nodes: |
      aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 10.0.0.1:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 myself,master - 0 0 1 connected 0-5460
      bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 10.0.0.2:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee2 master - 0 0 2 connected 5461-10922
      cccccccccccccccccccccccccccccccccccccccc 10.0.0.3:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee3 master - 0 0 3 connected 10923-16383
      dddddddddddddddddddddddddddddddddddddddd 10.0.0.4:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee4 master - 0 0 4 connected
      ffffffffffffffffffffffffffffffffffffffff 10.0.0.5:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee5 master - 0 0 5 connected
      vars currentEpoch 5 lastVoteEpoch 0
duration: 110s
timeline:
  - {at: 10s, action: replicate, target: {node: 4}, to: {node: 3}}
  - {at: 30s, action: reset, target: {node: 4}, mode: soft}
  - {at: 32s, action: meet, target: {node: 4}, to: {node: 0}}
expect:
  - {event: became-replica, min: 1, max: 1}
  - {event: fail-set, never: true}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
