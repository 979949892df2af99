# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. A primary loses contact with all nodes except its replica, which keeps granting it
# leases. The voters mark it FAIL and elect that replica.
#
# T = 5s. The successor serves once the old primary has confirmed that it is a replica, one round
# trip later.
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
