# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A machine with two of three primaries is drained, and both have `shutdown-on-sigterm failover`.
# Each keeps voting until it is replaced. If both exited at once, neither replica would get a
# majority, and the cluster would be down until the pods return.
#
# Fails with: shutdown-stops-voting
version: 1
name: drain_two_primaries
about: Two of three primaries that shut down together are both replaced.
seed: 1
cluster: {shards: 3, replicas_per_shard: 1}
replication: {write_rate: 100KB/s}
duration: 120s
timeline:
  - {at: 30s, for: 40s, fault: shutdown, shutdown_on_sigterm: failover, target: {node: [0, 1]}}
expect:
  - {state: served, within: 5s, after: 30s}
  - {metric: lost-bytes, max: 0}
  - {invariant: all}
