# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A tenth of all messages is delayed by half a second, so messages on the other connection between
# the same two nodes overtake them. Pings, votes and role changes arrive in any order. After an
# automatic failover, a manual one and the way back, all nodes must have the same view.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T = 8.5s, and 0.5s for each of ping, answer and report;
# the election takes 2 D, request and vote 0.5s more each, plus 0.5s for cron ticks: 11.9s. Late
# requests of two replicas may split the votes; the next try comes 4 T later: 31.9s, in two runs of
# a hundred.
#
# Fails with: old-claims-win
version: 1
name: overtaken
about: Roles and slots converge although messages are reordered.
seed: 1
cluster:
  shards: 6
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
duration: 240s
timeline:
  - {at: 50s, for: 150s, fault: reorder, target: {all: true}, shape: isolate, probability: 10%, latency: 500ms}
  - {at: 60s, fault: kill, target: {node: 0}}
  - {at: 100s, action: restart, target: {killed: true}}
  - {at: 110s, every: 20s, times: 4, action: failover, target: {shard: 1, role: replica, one: true}}
expect:
  - {metric: fail.max, max: 10s}
  - {state: covered, within: 31.9s, after: 60s}
  - {event: promoted, min: 5}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
