# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Replica 4 asks for votes twice, the second time while voter 1 is still saving its first
# vote. Node 0 is paused, so the first election cannot succeed meanwhile.
#
# Valkey then reads the request from the inbound link and, in the same iteration of its event loop,
# writes both votes to the outbound link. Its write barrier orders only the events of one connection.
#
# Fails with: V-1032
version: 1
name: vote_before_save
about: A vote that is queued behind another message still waits for the disk.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 20s
timeline:
  - {at: 5s, for: 800ms, fault: disk-stall, target: {node: 1}}
  - {at: 5s, for: 900ms, fault: pause, target: {node: 0}}
  - {at: 5.1s, action: failover, mode: force, target: {node: 4}}
  - {at: 5.4s, action: failover, mode: force, target: {node: 4}}
expect:
  - {state: ok, by: end}
  - {invariant: all}
