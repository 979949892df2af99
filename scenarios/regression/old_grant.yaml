# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in two zones. A vote takes 2s, which is longer than the voter withholds leases from the
# old primary. The old primary therefore gets a lease just before the voter learns the result.
#
# T = 2s. The successor does not serve until that lease is over.
#
# Fails with: quorum-of-the-living
version: 1
name: old_grant
about: A successor allows for the last lease that a voter gave its predecessor.
seed: 6405377
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-node-timeout: 2s}
network: {between_zones: {latency: 30ms}}
disk: {fsync: 20ms}
workload: {clients: 10, rate: 50, keys: 100, reads: 30%, persistence: all}
duration: 116s
timeline:
  - {at: 21.4s, for: 14s, fault: delay, target: {role: primary, shard: 2, one: true}, latency: 400ms}
  - {at: 23.9s, for: 4.2s, fault: partition, target: {all: true}, shape: isolate}
  - {at: 26s, action: restart, target: {role: primary, shard: 2, one: true}}
  - {at: 28.87s, for: 3s, fault: delay, between: [{zone: a}, {zone: b}], latency: 2s}
expect:
  - {state: ok, by: end}
  - {invariant: all}
