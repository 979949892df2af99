# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in two zones. Most packets are lost for 30 s, and existing connections between the zones
# deliver nothing for 35 s. Then the network recovers.
#
# Meanwhile, nodes open connections, send FAIL messages, get no reply and close them. Linux keeps
# retransmitting the data of a closed socket for 102 s. The receiver has seen nothing on that
# connection, so it treats it as new and accepts the FAIL much later. A healthy node is marked FAIL,
# and the cluster is down for up to 2 T.
#
# On a real kernel with Valkey 9.1.2, 3 nodes, T = 2 s: a FAIL on a connection that had been idle
# for 30 s was accepted, and the cluster was down for 4 s.
#
# Fails with: silent-links-stay
version: 1
name: minutes_old_fail
about: A FAIL that a kernel delivers long after it was sent is not accepted.
seed: 33
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-node-timeout: 3s}
duration: 86s
timeline:
  - {at: 25s, for: 35s, fault: blackhole, between: [{zone: a}, {zone: b}]}
  - {at: 25s, for: 30s, fault: loss, target: {all: true}, shape: isolate, probability: 80%}
expect:
  - {state: ok, by: end}
  - {invariant: all}
