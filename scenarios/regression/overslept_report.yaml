# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Three primaries. While node 1 is stopped, node 0 suspects node 2 for a second and says so. Node 1
# reads that 13 s later, but not that it was taken back, as it is cut off by then.
#
# When it suspects node 2 itself, the old word must not make a quorum.
#
# Fails with: old-words-count
version: 1
name: overslept_report
about: What a stopped process finds in its sockets makes no quorum later.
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
