# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. Node 3 dies while it suspects node 2, and is replaced. When it starts again,
# two of the five voters suspect node 2 as well.
#
# Its nodes.conf says that it is a voter and suspects node 2. If that counted as the third report, a
# primary that most voters can reach would be marked FAIL and replaced.
#
# On a real kernel with Valkey 9.1.2, 4 nodes, T = 3 s: with the suspicion written into nodes.conf
# and two nodes paused, it declared FAIL 3 ms after starting, with one voter's report.
#
# Fails with: former-voters-count
version: 1
name: saved_suspicion
about: A suspicion loaded from nodes.conf does not complete a quorum.
seed: 197
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 20s, for: 57s, fault: partition, between: [{node: 2}, {node: 3}]}
  # Valkey saves a suspicion only along with another change.
  - {at: 30s, action: config-set, target: {node: 3}, config: {cluster-announce-hostname: three}}
  - {at: 31s, for: 35.04s, fault: kill, target: {node: 3}}
  - {at: 55s, for: 11s, fault: partition, between: [{node: 2}, {node: [0, 4]}]}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
