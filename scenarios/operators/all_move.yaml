# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen nodes in five shards, with latencies of up to 200ms. All primaries restart with new
# addresses at once, and are suspected and replaced during other elections. Without fences, the old
# primaries of two shards can vote in one election and their successors in another of the same
# epoch, which then has two winners although no node voted twice. The collision rule separates them.
# Until the claims arrive, a node may see two siblings as each other's replicas.
#
# T = 1s.
#
# Fails with: epochs-may-collide
version: 1
name: all_move
about: All primaries change their address at once, and their elections overlap.
seed: 110
cluster:
  shards: 5
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
network: {latency: [1ms, 200ms]}
duration: 110s
timeline:
  - {at: 20s, action: address-change, target: {role: primary}}
expect:
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
