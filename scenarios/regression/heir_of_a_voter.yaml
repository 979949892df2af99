# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen nodes, at last in a ring of partitions. Node 11 replaces a voter that has just given
# primary 2 a lease, and a moment later votes for the successor of that primary.
#
# T = 5s. Its vote says that such a lease may last for T, and the successor waits.
#
# Fails with: successor-hasty
version: 1
name: heir_of_a_voter
about: A new voter accounts for the leases that its predecessor granted.
seed: 3008597
cluster:
  shards: 5
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 5s}
network: {loss: 2%}
disk: {fsync: 20ms}
duration: 205s
timeline:
  - {at: 33s, for: 2s, fault: bandwidth, target: {node: 12}, rate: 125kB/s}
  - {at: 40.25s, for: 32.72s, fault: kill, target: {node: 5}}
  - {at: 44.3s, action: failover, target: {role: replica, one: true}}
  - {at: 50.56s, for: 11.64s, fault: partition, target: {zone: b}, direction: from}
  - {at: 55.05s, for: 22.02s, fault: partition, target: {role: primary, shard: 0, one: true}}
  - {at: 57.64s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 58.37s, for: 10.74s, fault: reorder, target: {role: primary, one: true}, latency: 1s, probability: 30%}
  - {at: 66.82s, fault: reset-connection, target: {node: 10}}
  - {at: 72.16s, action: failover, target: {role: replica, one: true}}
  - {at: 75.6s, for: 18.46s, fault: partition, target: {all: true}, shape: ring}
expect:
  - {state: ok, by: end}
  - {invariant: all}
