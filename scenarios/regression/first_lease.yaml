# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes go through forced failovers, stalled disks and partitions, in which primaries and their
# successors replace each other in quick succession. T = 2s.
#
# FORCE gives a first lease, which no voter counts as a grant. So a node that has just begun to
# follow a primary waits T for that one's lease, or until it follows in turn.
#
# Fails with: successor-hasty
version: 1
name: first_lease
about: A replaced primary that is immediately promoted again waits for its successor's first lease.
seed: 8
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-ping-interval: 500ms}
duration: 149s
timeline:
  - {at: 20.69s, action: failover, target: {role: replica, one: true}, mode: force}
  - {at: 21s, for: 3s, fault: disk-stall, target: {role: primary, one: true}}
  - {at: 22.1s, for: 8s, fault: loss, between: [{node: 3-5}, {node: 0-1}], probability: 5%}
  - {at: 23s, for: 14s, fault: partition, between: [{node: 2}, {node: 1}], direction: from}
  - {at: 23.76s, for: 7.2s, fault: host-loss, target: {node: 2}}
  - {at: 24s, for: 2.2s, fault: disk-stall, target: {node: 3}}
  - {at: 25s, action: failover, target: {role: replica, one: true}, mode: force}
  - {at: 25s, for: 1s, fault: disk-stall, target: {role: primary}}
  - {at: 25.5s, fault: reset-connection, between: [{node: 4-5}, {node: [0-1, 3]}]}
  - {at: 57s, action: migrate-slots, target: {role: primary, shard: 1}, to: {role: primary, one: true}, slots: 5461}
  - {at: 65.9s, for: 1ms, fault: blackhole, between: [{node: 2}, {node: 0}]}
  - {at: 65.95s, for: 2.33s, fault: partition, target: {all: true}, shape: halves}
expect:
  - {state: ok, by: end}
  - {invariant: all}
