# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary behind a slow link is replaced. An operator opens an import on it, and it takes the slot
# when the source stops claiming it, although the slot went to a third node. It then loses its own
# slots to its successor. No voter grants such a node an epoch, so it must give the imported slot up
# instead of waiting forever.
#
# Fails with: old-claims-win
version: 1
name: replaced_importer
about: A replaced primary gives up a slot that it has imported without an epoch.
seed: 102
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
workload:
  clients: 1
  rate: 1
  keys: 1
  reads: 30%
  server: {repl-timeout: 2}
  mixed: {clients: 1, rate: 1, tags: 1, commands: strings}
duration: 30s
timeline:
  - {at: 3.7s, for: 7s, fault: delay, between: [{node: [2, 6-7]}, {node: [0-1, 3, 5, 8]}], latency: 2s}
  - {at: 5s, for: 8s, fault: stall, target: {node: 4}, mode: bus}
  - {at: 8s, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 1}, slots: 0}
  - {at: 10s, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 2}, slots: 0}
expect:
  - {state: converged, by: end}
  - {invariant: all}
