# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes, each with local clients. Primary 0 pauses for a plain CLUSTER FAILOVER, and is
# partitioned before it learns that its replica has won.
#
# T = 15s. It keeps writes paused after the failover's timeout, as it gets no new lease, and the
# successor waits until the old one has ended. No acknowledged write is lost.
#
# Fails with: manual-failover-hasty
version: 1
name: manual_failover_then_cut
about: A primary is partitioned just after it has paused for a plain CLUSTER FAILOVER.
seed: 1
cluster: {shards: 3, replicas_per_shard: 1}
network: {latency: 1ms}
workload: {rate: 1000, reads: 50%, clients: 6, beside: {nodes: 0-5}}
duration: 90s
timeline:
  - {at: 30s, action: failover, target: {node: 3}}
  - {at: 30003ms, for: 30s, fault: partition, target: {node: 0}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: failovers-judged, min: 1}
  - {metric: failovers-excused, max: 0}
  - {state: ok, by: end}
  - {invariant: all}
