# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The bus fails just as the cluster forms, so no node learns the slots of node 2. Its replica, node
# 5, has all keys but knows only of ten imported slots, and is promoted with those. It has to claim
# the unassigned slots whose keys it has, since node 2 may return without them.
#
# Fails with: R-12344
version: 1
name: successor_without_all_slots
about: A promoted replica claims the unassigned slots whose keys it has.
seed: 11
cluster:
  shards: 3
  replicas_per_shard: 1
  start: meet
  config: {cluster-node-timeout: 5s, cluster-require-full-coverage: false}
workload: {clients: 1, rate: 1, keys: 100, reads: 30%, persistence: none}
duration: 40s
timeline:
  - {at: [300ms, 15.3s], when: state-changed, for: 7s, fault: blackhole, target: {all: true}, shape: isolate}
  - {at: 2.7s, action: migrate-slots, target: {node: 0}, to: {node: 2}, slots: 0-9}
  - {at: 3s, for: 8s, fault: shutdown, target: {node: 2}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {invariant: owned_keys}
