# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty primaries with one replica each. For two minutes, each path is down 5 % of the time, in
# bursts of 1s, which is much harder to tolerate than 5 % independent loss. A burst is shorter than
# T/2, so a retransmitted ping is still answered in time, and no live node may be marked FAIL. One
# primary really dies.
#
# T = 10s, D = 333ms. FAIL comes within 1.7 T = 17s, and 1.4s for retransmissions: copies are sent
# 0.2, 0.6 and 1.4s after the first. The election takes 2 D; request and vote may wait another 1.4s
# each, plus 0.5s for cron ticks: 22.4s.
#
# Fails with: no-due-pings
version: 1
name: bursts
about: With one-second loss bursts on every path, only the primary that dies is replaced.
seed: 1
cluster:
  shards: 30
  replicas_per_shard: 1
  config: {cluster-node-timeout: 10s}
duration: 240s
timeline:
  - {at: 60s, for: 120s, fault: loss, target: {all: true}, shape: isolate, probability: 5%, burst: 1s}
  - {at: 90s, fault: kill, target: {node: 0}}
expect:
  - {metric: fail.max, max: 18.4s}
  - {state: covered, within: 22.4s, after: 90s}
  - {event: election-won, min: 1, max: 1}
  - {event: fail-set, about: live, never: true}
  - {state: converged, by: end}
  - {invariant: all}
