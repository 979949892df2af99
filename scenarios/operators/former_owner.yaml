# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 3 once took over shard 0 and gave the slots back, so its epoch is higher than that of primary
# 0, which it now replicates. Its messages therefore look like stale ones from before its claim. A
# reply to a later ping cannot be stale and is accepted, so node 3 is elected when node 0 dies.
#
# Valkey 9.1 never accepts it (--rules valkey-9.1). The other nodes treat node 3 as a primary and
# deny it their votes, so shard 0 is down until an operator sends CLUSTER BUMPEPOCH or TAKEOVER.
#
# T = 2s. Detection takes up to 1.5 T, the election below a second.
#
# Fails with: former-owner-ignored
version: 1
name: former_owner
about: A former slot owner that now replicates an older primary can replace it.
seed: 1
cluster:
  config: {cluster-node-timeout: 2s}
  start:
    cluster_nodes: |
      aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 10.0.0.1:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 myself,master - 0 0 1 connected 0-5460
      bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 10.0.0.2:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee2 master - 0 0 2 connected 5461-10922
      cccccccccccccccccccccccccccccccccccccccc 10.0.0.3:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee3 master - 0 0 3 connected 10923-16383
      dddddddddddddddddddddddddddddddddddddddd 10.0.0.4:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee1 master - 0 0 7 connected
      eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee 10.0.0.5:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee2 slave bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 0 0 2 connected
      ffffffffffffffffffffffffffffffffffffffff 10.0.0.6:6379@16379,,shard-id=eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee3 slave cccccccccccccccccccccccccccccccccccccccc 0 0 3 connected
      vars currentEpoch 7 lastVoteEpoch 0
duration: 180s
timeline:
  - {at: 20s, action: replicate, target: {node: 3}, to: {node: 0}}
  - {at: 120s, fault: kill, target: {node: 0}}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: converged, by: 30s}
  - {state: ok, within: 4s, after: 120s}
  - {state: converged, by: end}
  - {invariant: all}
