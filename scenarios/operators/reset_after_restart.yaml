# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. Primary 0 fails over to its replica, restarts as a replica, and is soft
# reset. It is now a primary without slots and with config epoch 0. That is lower than its earlier
# epoch, but it claims nothing, so this does not count as a decreasing epoch.
#
# Fails with: forgets-vote
version: 1
name: reset_after_restart
about: A former primary that restarted and is reset has config epoch 0, and claims nothing.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 100s
timeline:
  - {at: 20s, action: failover, target: {node: 3}}
  - {at: 25s, action: restart, target: {node: 0}}
  - {at: 30s, action: reset, target: {node: 0}, mode: soft}
expect:
  - {event: promoted, min: 1}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
