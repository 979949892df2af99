# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes in twenty shards of three start from their disks at the same instant. All connect to
# each other, with synchronized pings at first, and serve 2s later. One primary dies right away, and
# must be replaced as quickly as in a running cluster.
#
# T = 15s, D = 500ms. It dies at 0.5s, before it answered most of the others. The first pings go out
# with the first ticks, unanswered ones count from then on: T, and 0.7 T as usual for reports; 2 D
# for the first replica and 2 D for the other, plus 0.5s for votes and cron ticks: 1.7 T + 4 D +
# 0.5s = 28s.
#
# Fails with: no-due-pings
version: 1
name: cold_start
about: Sixty nodes start at once, and a primary that dies immediately is replaced in time.
seed: 1
cluster:
  shards: 20
  replicas_per_shard: 2
  config: {cluster-node-timeout: 15s}
  start: cold
duration: 150s
timeline:
  - {at: 0.5s, fault: kill, target: {node: 0}}
expect:
  - {state: covered, within: 28s, after: 0.5s}
  - {event: election-won, min: 1, max: 1}
  - {state: ok, by: 30s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
