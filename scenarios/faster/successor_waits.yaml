# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. A primary loses sight of all but its replica, which goes on granting it leases. The
# voters declare it FAIL and elect that replica.
#
# T = 5s. The successor serves when the old primary has said that it follows, a round trip later.
#
# Fails with: successor-hasty
version: 1
name: successor_waits
about: A successor waits for a primary that still has a lease.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 130s
timeline:
  - {at: 20s, for: 30s, fault: partition, between: [{node: 0}, {node: [1, 2, 4, 5]}]}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: ok, by: end}
  - {invariant: all}
