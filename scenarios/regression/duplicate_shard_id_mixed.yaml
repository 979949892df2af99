# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The shards of nodes 0 and 1 have the same ID, and keep it because node 3 runs Valkey. When the
# third shard is lost, node 0 needs a lease from node 1, which must not take it for its predecessor.
#
# Fails with: shard-ids-assumed-unique
version: 1
name: duplicate_shard_id_mixed
about: In a mixed cluster, two shards with the same ID serve after the loss of the third one.
seed: 1
cluster:
  config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}
  nodes:
    - {target: {node: 3}, rules: valkey-9.1}
  start:
    cluster_nodes: |
      aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 10.0.0.1:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 myself,master - 0 0 1 connected 0-5460
      bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 10.0.0.2:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 master - 0 0 2 connected 5461-10922
      cccccccccccccccccccccccccccccccccccccccc 10.0.0.3:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee2 master - 0 0 3 connected 10923-16383
      dddddddddddddddddddddddddddddddddddddddd 10.0.0.4:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 slave aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 0 0 1 connected
      ffffffffffffffffffffffffffffffffffffffff 10.0.0.5:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 slave bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 0 0 2 connected
      9999999999999999999999999999999999999999 10.0.0.6:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee2 slave cccccccccccccccccccccccccccccccccccccccc 0 0 3 connected
      vars currentEpoch 3 lastVoteEpoch 0
duration: 60s
timeline:
  - {at: 20s, fault: host-loss, target: {node: 2}}
  - {at: 20s, fault: host-loss, target: {node: 5}}
expect:
  - {event: state-changed, min: 2, max: 2}  # node 0 stops until node 2 is suspected
  - {invariant: all}
