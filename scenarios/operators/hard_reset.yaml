# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. An operator runs CLUSTER RESET HARD on a primary, so its address now
# belongs to a node with a different ID and no slots. The first node to notice marks the old ID as
# FAIL, and its replica takes over.
#
# T = 5s, D = 167ms. The next heartbeat to it is due within T/2 and its answer bears a different ID:
# FAIL at once. The election takes 2 D at most, plus 0.5s for votes and cron ticks: T/2 + 2 D + 0.7s
# = 3.6s.
#
# Fails with: V-1191
version: 1
name: hard_reset
about: A primary that was hard reset is replaced as soon as a peer sees its new ID.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 60s, action: reset, target: {node: 0}, mode: hard}
expect:
  - {event: id-mismatch, min: 1}
  - {event: election-won, min: 1, max: 1}
  - {event: promoted, min: 1, max: 1}
  - {state: converged, by: end}
  - {invariant: all}
