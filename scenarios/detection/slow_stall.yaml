# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Eight nodes in four shards. A replica runs a hundred times slower for 7s, and its disk stalls for
# 13s, overlapping with that. It must wait only as long as the stall lasts, not a hundred times as
# long, and then rejoin.
#
# T = 2s.
#
# Fails with: V-1032
version: 1
name: slow_stall
about: A slow node with a stalled disk recovers when both faults have ended.
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 130s
timeline:
  - {at: 24s, for: 7s, fault: slow, target: {node: 5}, factor: 100}
  - {at: 25s, for: 4s, fault: pause, target: {node: 1}}
  - {at: 25s, for: 13s, fault: disk-stall, target: {node: 5}}
expect:
  - {state: converged, by: end}
  - {state: ok, by: end}
  - {invariant: all}
