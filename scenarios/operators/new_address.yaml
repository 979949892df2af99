# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. A primary, and later a replica, restart at a new address with their old
# disks, as containers do. The other nodes learn the new address from the node's connections, so no
# MEET and no failover is needed.
#
# T = 5s. The restarted node's first pings go out with its first ticks; a primary serves again 2s
# after its start, two ticks and a round trip: 2.5s.
#
# Fails with: address-stuck
version: 1
name: new_address
about: Nodes that return at a new address are recognized.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 200s
timeline:
  - {at: 60s, action: address-change, target: {node: 0}}
  - {at: 90s, action: address-change, target: {node: 6}}
expect:
  - {event: address-changed, min: 18, max: 20}
  - {event: fail-set, never: true}
  - {event: election-started, never: true}
  - {state: ok, within: 2.5s, after: 60s}
  - {state: converged, by: end}
  - {invariant: all}
