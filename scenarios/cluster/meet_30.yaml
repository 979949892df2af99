# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# 30 new nodes are joined with CLUSTER MEET, receive their slots and primaries, and form one
# cluster.
#
# T = 15s. Handshakes complete within T. Every node must then learn each primary's slots from that
# primary. Its next ping is due T/2 after the last reply, and gossip can postpone it three more
# times. 3 T = 45s.
#
# Fails with: no-introductions
version: 1
name: meet_30
about: 30 new nodes meet and agree on slots, roles and epochs.
seed: 1
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
  start: meet
network:
  latency: {p50: 300us, p99: 2ms}
duration: 120s
expect:
  - {state: ok, by: 45s}
  - {state: converged, by: end}
  - {event: pfail-set, about: live, never: true}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
