# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards, with an fsync time of 200ms. A primary dies, and while its replica
# collects votes, two voters lose power and restart. Their votes are on disk, so neither votes twice
# in the same epoch.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T = 8.5s. Request and vote each wait for an fsync. The
# machines fail 7.5s after the kill, about when the election runs; without them 2 of 5 voters are
# left, so the rest waits for their return at 80s, for T + T/2 until they are sure again, for a next
# round 4 T after the first: 80s + 20s + 2 D + 1s = 101.4s.
#
# Fails with: V-1032
version: 1
name: voter_crashes
about: Voters crash in the middle of an election; their votes were on disk.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
disk: {fsync: 200ms}
duration: 200s
timeline:
  - {at: 60s, fault: kill, target: {node: 0}}
  - {at: 67.5s, for: 12.5s, fault: host-loss, target: {node: [1, 2]}}
expect:
  - {event: election-won, min: 1}
  - {state: covered, by: 101.4s}
  - {state: converged, by: end}
  - {invariant: all}
