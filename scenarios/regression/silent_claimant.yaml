# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. Node 1 receives a slot and takes a new epoch just as its disk stalls.
# It sends nothing until the epoch is on disk. Then it is partitioned, and its replica takes over.
#
# It is waiting only for the disk, so it would not notice the partition, and clients on its side
# would keep writing. It must stop after T = 2s. The successor serves after 2.9s.
#
# Fails with: silent-claimant-serves
version: 1
name: silent_claimant
about: A primary whose disk is stalled stops serving before it is replaced.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 130s
timeline:
  - {at: 20.1s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0}
  - {at: 20.1s, for: 29.9s, fault: disk-stall, target: {node: 1}}
  - {at: 20.2s, for: 30s, fault: partition, target: {node: 1}}
expect:
  - {state: covered, within: 5s, after: 20.2s}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
