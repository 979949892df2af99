# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Replicas 3 and 5 are told to take over at the same moment and ask for the votes of one
# epoch. For half a second they cannot hear each other, so the loser has the news of the victory
# from the winner's former primary.
#
# T = 5s. The loser asks again at once. The releases do that only if the winner's own claim is the
# first that they hear of its epoch; here the order times out.
#
# Fails with: split-vote-waits
version: 1
name: reported_winner
about: A candidate that hears from a third node who has won its epoch asks again at once.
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
