# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Three primaries. While node 1 is paused, node 0 suspects node 2 for a second and reports it. Node
# 1 reads the report 13 s later, but not its withdrawal, because it is partitioned by then.
#
# When node 1 itself suspects node 2, the stale report must not complete a quorum.
#
# Fails with: old-words-count
version: 1
name: overslept_report
about: Stale reports in a resumed node's sockets do not complete a quorum.
seed: 1006894
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
duration: 152s
timeline:
  - {at: 52s, for: 17.5s, fault: pause, target: {node: 1}}
  - {at: 54s, for: 3s, fault: partition, target: {node: 2}}
  - {at: 58.4s, for: 13.2s, fault: partition, target: {node: 1}}
expect:
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
