# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. The wall clock of primary 0 steps back by an hour, and the node is then isolated.
#
# Valkey and Redis measure the silence of a peer on the wall clock. The last message from each peer
# now lies in the future, so node 0 suspects nobody and keeps accepting writes beside its successor.
#
# On a real kernel with Valkey 9.1.2, the isolated primary still accepted writes after 6 T in 2 of 2
# runs, and in 0 of 2 without the step.
#
# Fails with: silence-on-wall-clock
version: 1
name: clock_steps_back
about: An isolated primary notices its isolation although its clock has stepped back.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 4s}
duration: 25s
timeline:
  - {at: 9s, fault: clock-skew, offset: -1h, target: {node: 0}}
  - {at: 9s, fault: partition, target: {node: 0}}
expect:
  # Each of the five other nodes is suspected by node 0, and at least two voters suspect node 0.
  - {event: pfail-set, min: 7}
  - {invariant: all}
