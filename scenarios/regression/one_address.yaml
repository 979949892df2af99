# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Five nodes. Replica 4 mistakenly announces the address of node 3 (cluster-announce-ip). The
# primaries connect to that address, reach node 3, and drop the link. The operator forgets both
# nodes and has them meet the cluster again.
#
# When node 4 does so, a primary connects back to its announced address. Node 3 answers, so the
# primary binds node 4's inbound link to node 3. Valkey 8.1 to 9.1 do not check the ID in later
# messages (--rules valkey-9.1), so they attribute node 4's claims to node 3 and see it as a
# replica. A message whose sender differs from its link's node must be ignored.
#
# T = 2s. Node 3 has been a primary all the time. Whether Valkey is misled depends on the order of
# the handshakes: it is with this seed, and with 8 of the first 20.
#
# Fails with: forget-without-blacklist
version: 1
name: one_address
about: Two nodes announce the same address, and their messages are not confused.
seed: 6
cluster:
  config: {cluster-node-timeout: 2s, cluster-blacklist-ttl: 1s}
  nodes:
    - {target: {node: 4}, config: {cluster-announce-ip: 10.0.0.5}}
  start:
    cluster_nodes: |
      aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 10.0.0.1:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 myself,master - 0 0 1 connected 0-5460
      bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 10.0.0.2:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee2 master - 0 0 2 connected 5461-10922
      cccccccccccccccccccccccccccccccccccccccc 10.0.0.3:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee3 master - 0 0 3 connected 10923-16383
      ffffffffffffffffffffffffffffffffffffffff 10.0.0.5:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee5 master - 0 0 4 connected
      dddddddddddddddddddddddddddddddddddddddd 10.0.0.4:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee3 slave cccccccccccccccccccccccccccccccccccccccc 0 0 3 connected
      vars currentEpoch 4 lastVoteEpoch 0
duration: 60s
timeline:
  - {at: 10s, action: forget, target: {nodes: 0-2}, to: {node: 3}}
  - {at: 10s, action: forget, target: {nodes: 0-2}, to: {node: 4}}
  - {at: 15s, action: meet, target: {node: 3}, to: {node: 0}}
  - {at: 15s, action: meet, target: {node: 4}, to: {node: 0}}
expect:
  - {event: id-mismatch, min: 1}
  - {event: handshake-done, min: 1}
  - {event: role-changed, never: true}
  - {state: ok, by: end}
  - {invariant: all}
