# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards. A primary dies and is replaced; a minute later the power of all of
# them fails, and they start again from their disks at the same instant. Every node still knows the
# new primary, its epoch, and in which epoch it voted.
#
# T = 15s. All start within one instant and connect at once; primaries serve 2s after their start,
# when they hear a majority: 2.5s.
#
# Fails with: forgets-vote
version: 1
name: power_cut
about: All nodes lose power at once and restart with their previous state.
seed: 1
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 240s
timeline:
  - {at: 60s, for: 40s, fault: kill, target: {node: 0}}
  - {at: 120s, for: 2s, fault: host-loss, target: {nodes: 0-29}}
expect:
  - {event: election-won, min: 1, max: 1}
  - {state: ok, within: 2.5s, after: 122s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
