# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes, four of them Valkey 8.0. Node 5 takes over while its disk is full, so its answers are
# dropped with each save that fails. Its old primary is dead, so the claim is not withdrawn, which
# would close the links. A Valkey node that hears node 5 on the other link never pings it again.
#
# T = 1s. When the disk works again, node 5 closes the links on which it owes answers.
#
# Fails with: answers-dropped
version: 1
name: dropped_answers
about: A node whose disk was full answers the pings of Valkey again.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
  nodes:
    - {target: {node: 0-3}, rules: valkey-8.0}
duration: 102s
timeline:
  - {at: 22s, for: 8.9s, fault: disk-full, target: {node: 5}}
  - {at: 23s, fault: kill, target: {node: 2}}
  - {at: 23.1s, action: failover, mode: takeover, target: {node: 5}}
expect:
  - {state: ok, by: end}
  - {invariant: all}
