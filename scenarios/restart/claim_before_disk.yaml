# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. Primary 0 is down, and its replica starts a takeover while its disk is
# stalled. It loses power before the claim is on disk. The claim was never sent, so both nodes
# restart in their old roles and the shard is served. If a heartbeat had carried the claim, the two
# would follow each other forever.
#
# T = 2s. Primary 0 is back at 50s; it serves when a majority has cleared its FAIL, after 2 T at
# most, and 0.5s of ticks.
#
# Fails with: claims-before-disk
version: 1
name: claim_before_disk
about: A shard survives when a replica loses power before its takeover is on disk.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 140s
timeline:
  - {at: 20s, for: 30s, fault: kill, target: {node: 0}}
  - {at: 20s, for: 10s, fault: disk-stall, target: {node: 3}}
  - {at: 21s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 23s, for: 2s, fault: host-loss, target: {node: 3}}
expect:
  - {state: ok, by: 55s}
  - {state: converged, by: end}
  - {invariant: all}
