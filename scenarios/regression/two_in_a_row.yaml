# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three, 40ms apart. A primary dies, and both of its replicas have the
# same data. Each voter votes once per epoch, but the second replica can request votes in the next
# epoch before it learns that the first has won. Both then win in turn, and the writes to the first
# in between are lost.
#
# T = 2s, D = 67ms, the one-way latency is L = 40ms. In 9.0 the first replica waits for a random
# time and for its next tick, and the second one, which waits 2 D = 133ms longer, may follow it at
# once. Here the first one waits only until both have said that their primary has failed, and all
# nodes have received its claim 4 L = 160ms after the FAIL; the other one waits for at least 3 D =
# 200ms. The two voters that are left suspect within 1.5 T, and one hears so from the other within
# T/2: 2 T = 4s, and 0.3s for ticks and latency. The claim comes 4 L and a tick later: 4.6s.
#
# Fails with: winner-without-quorum
version: 1
name: two_in_a_row
about: Only one of two replicas with equal data is elected.
seed: 8
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s}
network:
  latency: 40ms
duration: 90s
timeline:
  - {at: 30s, fault: kill, target: {node: 0}}
expect:
  - {event: election-won, min: 1, max: 1}
  - {event: promoted, min: 1, max: 1}
  - {state: covered, within: 4.6s, after: 30s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
