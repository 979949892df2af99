# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. Primary 0 gives slot 0 to primary 1, and at the same moment its replica
# runs CLUSTER FAILOVER TAKEOVER. Both take the next epoch without an election, so both claim slot 0
# with the same epoch, and each node accepts the claim that arrives first.
#
# When the two learn of each other, the one with the smaller ID takes a new epoch, and with it the
# slot. If that is the replica, the migrated keys are lost. Do not migrate slots while their shard
# is failing over.
#
# T = 5s. The claims are broadcast at once. What node 0 says of its new role may count as outdated
# until its next heartbeat. That is due within T/2, and gossip about node 0 can put it off by as
# much again, once or twice: 1.5 T and a look at the views each second, 8s.
#
# Fails with: epochs-may-collide
version: 1
name: slot_in_same_epoch
about: A slot that two nodes claim with the same epoch soon has a single owner.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 120s
timeline:
  - {at: 60s, action: failover, target: {node: 5}, mode: takeover}
  - {at: 60s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0}
expect:
  - {event: epoch-collision, min: 1, max: 1}
  - {state: converged, within: 8s, after: 60s}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
