# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. A tool moves 40 slots from shard 1 to shard 0, then 40 from shard 3 to
# shard 2, and then some of the first ones to shard 4. Each target takes a new epoch with its first
# slot, which makes its claim beat the old owner's.
#
# T = 15s. A move is broadcast at once; views are sampled once per second: 1s. Without the new epoch
# every node would have to hear first from the old owner that it gave the slots away: up to T/2 and
# more.
#
# Fails with: import-without-epoch
version: 1
name: rebalance
about: Slots move between shards, and all nodes agree on their owners.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 180s
timeline:
  - {at: 60s, action: migrate-slots, target: {node: 1}, to: {node: 0}, slots: 4000-4039}
  - {at: 65s, action: migrate-slots, target: {node: 3}, to: {node: 2}, slots: 10000-10039}
  - {at: 70s, action: migrate-slots, target: {node: 0}, to: {node: 4}, slots: 4020-4029}
expect:
  - {state: converged, within: 1s, after: 60s}
  - {state: converged, within: 1s, after: 65s}
  - {state: converged, within: 1s, after: 70s}
  - {event: state-changed, never: true}
  - {event: election-started, never: true}
  - {state: converged, by: end}
  - {invariant: all}
