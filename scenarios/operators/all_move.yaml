# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen nodes in five shards; all primaries get new addresses at once, over links of up to 200ms.
# They restart, are suspected and replaced while others vote: the old primaries of two shards vote
# in one election of an epoch, the new ones in another, so the epoch has two winners. Nobody voted
# twice, and the rule for equal epochs parts the two within moments. A table may hold two siblings
# for each other's replicas until the claim that is under way arrives.
#
# T = 1s.
#
# Fails with: epochs-may-collide
version: 1
name: all_move
about: All primaries move at once; an epoch has two winners, and soon one.
seed: 43
cluster:
  shards: 5
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
network: {latency: [1ms, 200ms]}
duration: 110s
timeline:
  - {at: 20s, action: address-change, target: {role: primary}}
expect:
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
