# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards in the middle of an upgrade: primaries run 9.1, replicas still
# 8.0. Two primaries die. Old candidates wait 500ms to 1s whatever T is, new voters answer them.
#
# T = 15s; at this T the delays of both versions are the same, D = 500ms. FAIL comes within 1.7 T =
# 25.5s. 8.0 does not stagger shards: if both meet in one epoch, one repeats its round at once. 2 D
# + 2 D, plus 0.5s for votes and cron ticks: 28s; a round that is lost to the other shard waits 4 T
# more, which is rare with random delays of up to 500ms.
#
# Fails with: no-fail-broadcast
version: 1
name: half_upgraded
about: Valkey 8.0 replicas take over from Valkey 9.1 primaries.
seed: 1
rules: valkey-9.1
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
  nodes:
    - {target: {role: replica}, rules: valkey-8.0}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 200s
timeline:
  - {at: 60s, fault: kill, target: {node: [0, 1]}}
expect:
  - {metric: fail.max, max: 25.5s}
  - {metric: fail-known.max, max: 25.8s}
  - {state: covered, within: 28s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
