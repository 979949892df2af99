# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. A primary receives a slot and takes a new epoch while its replica is
# partitioned from it. Then its machine is lost. The replica requests votes with the old epoch and
# without the slot, and every voter rejects it. The voters also send an UPDATE, with which the
# replica wins its second election.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T = 8.5s; the first round starts within 2 D, the second
# one 4 T = 20s later, and again 2 D, plus 0.5s for votes and cron ticks: 1.7 T + 4 T + 4 D + 1s =
# 30.2s.
#
# Fails with: V-2178
version: 1
name: refused_candidate
about: A replica that missed its primary's last epoch is rejected once, receives an UPDATE, and wins.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 60s, for: 10s, fault: partition, between: [{node: 0}, {node: 5}]}
  - {at: 61s, action: migrate-slots, target: {node: 1}, to: {node: 0}, slots: 5000}
  - {at: 64s, fault: host-loss, target: {node: 0}}
expect:
  - {event: vote-refused, min: 3}
  - {event: election-won, min: 1, max: 1}
  - {state: covered, within: 30.2s, after: 64s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
