# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. A replica is killed, and a minute later a node of another cluster has its address. After
# T, connections to it hang for a moment instead of being refused.
#
# A peer without an inbound link gets another MEET after T, in case it has forgotten this node. That
# must not happen to a peer that is down, because the MEET would wait for whichever node has the
# address next, and merge the two clusters.
#
# On a real kernel with Valkey 9.1.2, T = 3 s, one run: after the dead replica's bus port had hung
# for 2 s, a blank node that started there 13 s after the kill joined.
#
# Fails with: V-2788
version: 1
name: stranger_after_outage
about: A node of another cluster that takes the address of a long-dead member stays out.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 240s
timeline:
  - {at: 66s, for: 65s, fault: kill, target: {node: 4}, with_disk: false}
  - {at: 80s, for: 2s, fault: partition, target: {node: 4}}
expect:
  - {event: id-mismatch, min: 1}
  - {event: node-added, never: true}
  - {invariant: all}
