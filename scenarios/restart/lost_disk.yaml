# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. A primary's machine is replaced by one with the same address and an
# empty disk. The new process has a different ID, and knows no nodes or slots. The others mark the
# old node FAIL and elect its replica. An operator then adds the new node as a replica.
#
# T = 5s, D = 167ms. The new machine is up after 2s, before any suspicion, and its first reply with
# a different ID causes the FAIL. It resets the old connections, a peer reconnects with its next
# heartbeat, and the replica starts immediately: 2s, plus 1s for a heartbeat, a cron tick and the
# votes.
#
# Fails with: V-1191
version: 1
name: lost_disk
about: A node that returns with an empty disk is a new node, and the old one is replaced.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, for: 2s, fault: host-loss, target: {node: 0}, with_disk: false}
  - {at: 80s, action: meet, target: {node: 0}, to: {node: 1}}
  - {at: 95s, action: replicate, target: {node: 0}, to: {node: 5}}
expect:
  - {state: covered, within: 3s, after: 60s}
  - {event: election-won, min: 1, max: 1}
  - {event: became-replica, min: 1, max: 1}
  - {state: converged, by: end}
  - {invariant: all}
