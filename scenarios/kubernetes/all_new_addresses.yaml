# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# All six pods are deleted, and return 20s later with their volumes and new addresses. Every node
# knows only the old addresses of the others, so the cluster stays down until an operator introduces
# them again at 150s. One CLUSTER MEET per node, all with the same node, is enough: gossip spreads
# the other addresses.
#
# T = 15s. As soon as the nodes hear from each other, their suspicions add up to a quorum, and they
# mark the primaries FAIL that they have not reached yet. A primary with slots keeps that flag for
# 2 T. Gossip corrects its address and the next heartbeat clears the flag, each within T / 2.
#
# Fails with: address-stuck
version: 1
name: all_new_addresses
about: A cluster whose pods all return with new addresses stays down until they meet again.
seed: 1
rules: valkey-9.1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 300s
timeline:
  - {at: 60s, for: 20s, fault: shutdown, target: {all: true}, address: new}
  - {at: 150s, action: meet, target: {nodes: 1-5}, to: {node: 0}}
expect:
  - {state: ok, within: 45s, after: 150s}
  - {state: converged, by: end}
  - {invariant: all}
