# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes, four of them Valkey 8.0. Node 5 is elected while its disk is full, so its answers are
# dropped with each save that fails. Its replica, which hears it on the other link, never pings again.
#
# T = 1s. When the disk works again, node 5 closes the links on which it owes answers.
#
# Fails with: answers-dropped
version: 1
name: dropped_answers
about: A node whose disk was full answers the pings of Valkey again.
seed: 14602972
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
  nodes:
    - {target: {node: 0-3}, rules: valkey-8.0}
replication: {lag: 500ms}
duration: 102s
timeline:
  - {at: 22s, for: 2s, fault: pause, target: {node: 1}}
  - {at: 22s, for: 1s, fault: partition, target: {role: primary, one: true}}
  - {at: 22s, action: failover, target: {role: replica, one: true}}
  - {at: 23s, for: 8.6s, fault: disk-full, target: {shard: 2}}
expect:
  - {state: ok, by: end}
  - {invariant: all}
