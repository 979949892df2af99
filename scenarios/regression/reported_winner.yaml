# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Replicas 3 and 5 start manual failovers at the same moment and request votes in the
# same epoch. They are partitioned from each other for half a second, so the loser learns the result
# from the winner's former primary.
#
# T = 5s. The loser retries immediately. Valkey does so only if the winner's own claim is the first
# message with that epoch, so there the failover times out.
#
# On a real kernel with Valkey 9.1.2, 6 nodes, T = 5 s, two replicas separated for 0.5 s: one
# FAILOVER FORCE timed out in 3 of 4 runs, and both won the same epoch in the fourth. Without the
# firewall, both succeeded in all 4 runs.
#
# Fails with: split-vote-waits
version: 1
name: reported_winner
about: A candidate retries immediately when a third node reports that its epoch was won.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 90s
timeline:
  - {at: 20s, for: 500ms, fault: partition, between: [{node: 3}, {node: 5}]}
  - {at: 20s, action: failover, target: {node: [3, 5]}, mode: force}
expect:
  - {event: promoted, min: 2, max: 2}
  - {state: ok, by: end}
  - {invariant: all}
