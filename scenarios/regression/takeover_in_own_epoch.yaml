# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Eight nodes that were introduced to each other, which leaves node 7, a replica, with the highest
# epoch. It takes over without a new one while its disk stands still, and loses power.
#
# Had it told anybody, its primary would follow it, and it would start again as that one's replica.
#
# Fails with: claims-before-disk
version: 1
name: takeover_in_own_epoch
about: A takeover that needs no new epoch waits for the disk all the same.
seed: 2131
cluster:
  shards: 4
  replicas_per_shard: 1
  start: meet
  config: {cluster-node-timeout: 2s}
duration: 134s
timeline:
  - {at: 48s, for: 5s, fault: disk-stall, target: {node: 7}}
  - {at: 49s, action: failover, target: {node: 7}, mode: takeover}
  - {at: 51s, for: 2s, fault: host-loss, target: {node: 7}}
expect:
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
