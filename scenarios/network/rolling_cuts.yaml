# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Five primaries; FAIL needs three. One is partitioned from two others for 9s, and then from the
# remaining two. That causes four suspicions, but never three at once. A voter that reaches it again
# withdraws its report with its next gossip, so the reports do not add up.
#
# T = 5s. A partition causes suspicions after T to 1.5 T, from 65s on. They end within 2s of the
# heal at 69s, as silent links are reopened, and the withdrawals spread within T/2: 73.5s. The next
# suspicions come at 74s at the earliest, and reports that were not withdrawn would last until 79s.
# With five nodes, every heartbeat mentions all others. In a large cluster, withdrawals spread more
# slowly, and partitions within 2 T of each other can add up to a FAIL.
#
# Fails with: reports-not-withdrawn
version: 1
name: rolling_cuts
about: Successive suspicions by different voters do not add up to a quorum.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 0
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 9s, fault: partition, between: [{node: 0}, {node: [1, 2]}]}
  - {at: 69s, for: 9s, fault: partition, between: [{node: 0}, {node: [3, 4]}]}
expect:
  - {event: pfail-set, min: 4}
  - {event: fail-set, never: true}
  - {state: converged, by: end}
  - {invariant: all}
