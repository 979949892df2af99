# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. A primary gives ten slots away and dies before its replica learns of
# this. The replica cannot reach the new owner either, so it requests votes for all of the shard's
# former slots. The voters compare each slot owner's epoch with the request's, reject it and send an
# UPDATE. The replica wins its second election, for the remaining slots.
#
# T = 5s, D = 167ms. The others agree on FAIL within 1.7 T = 8.5s. If the node that broadcasts it is
# partitioned from the replica, the replica must collect the reports by gossip, which takes another
# T. The second election comes within 4 T of the first: 1.7 T + T + 4 T + 0.5s = 34s.
#
# Fails with: V-2178
version: 1
name: moved_from_the_dead
about: A replica that missed a slot migration does not take the slots back.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 30s, fault: partition, between: [{node: 5}, {node: [0, 1, 6]}]}
  - {at: 61s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0-9}
  - {at: 61.2s, fault: kill, target: {node: 0}}
expect:
  - {event: vote-refused, min: 1}
  - {event: election-won, min: 1, max: 1}
  - {state: covered, within: 34s, after: 61.2s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
