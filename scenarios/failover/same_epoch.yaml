# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards, 100ms apart. Five primaries die at once, and their replicas start
# elections so close together that requests for the same epoch cross. A voter grants the first
# request and rejects the others, whose senders retry.
#
# T = 5s, D is fixed at 500ms, and the one-way latency is L = 100ms. Valkey 8.0 does not stagger
# shards. FAIL comes within 1.7 T = 8.5s plus a round trip of 2 L. A round takes up to 2 D to start,
# 2 L for the votes, and a cron tick. A loser waits 4 T = 20s, and two more rounds suffice: 8.7s + 3
# * 1.3s + 40s.
#
# Fails with: vote-twice
version: 1
name: same_epoch
about: Elections of several shards collide in one epoch, and no voter votes twice.
seed: 1
rules: valkey-8.0
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
network:
  latency: 100ms
duration: 180s
timeline:
  - {at: 60s, fault: kill, target: {nodes: 0-4}}
expect:
  - {event: election-won, min: 5, max: 5}
  - {state: covered, within: 52.6s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
