# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. A replica's address is reused by a node of another cluster.
# The first node to notice marks the old node FAIL, but does not add the new one, which only an
# operator's MEET may do.
#
# T = 5s. The next heartbeat to the address is due within T/2; the minute after it proves the rest.
#
# Fails with: R-7287
version: 1
name: stranger
about: A node of another cluster that was given a member's address stays out.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 120s
timeline:
  - {at: 30s, for: 2s, fault: host-loss, target: {node: 8}, with_disk: false}
expect:
  - {event: id-mismatch, min: 1}
  - {event: node-added, never: true}
  - {state: converged, by: end}
  - {invariant: all}
