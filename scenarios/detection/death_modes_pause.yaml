# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# 30 nodes in 15 shards. One primary is paused (SIGSTOP): its host accepts connections and answers
# nothing. The files death_modes_kill, _pause and _host_loss differ only in the fault, so that one
# seed brings all three to the same state. Over 50 seeds the median first FAIL must lie between
# 20.5s and 23s in each.
#
# T = 15s is the node timeout, D = 500ms the unit of election delays, fixed before 9.0. FAIL comes
# after T, and within 1.7 T: the last voter pings T/2 after the previous reply and waits T, and
# collecting the reports takes 0.2 T. The election takes 2 D at most, plus 0.5s for votes and cron
# ticks: 1.7 T + 2 D + 0.5s = 27s.
#
# Fails with: R-2285
version: 1
name: death_modes_pause
about: Detection time of a pause, for comparison with a kill and a lost host.
seed: 1
rules: valkey-8.0
cpu: none
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: 100us
duration: 120s
timeline:
  - {at: 60s, fault: pause, target: {node: 0}}
expect:
  - {metric: fail.min, min: 14.9s}
  - {metric: fail.max, max: 25.5s}
  - {state: covered, within: 27s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
