# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards. One node's clock jumps a minute ahead, so it gossips pong times
# that are a minute in the future. A node that accepted them would stop pinging for that long. A
# primary dies at that moment, and must be detected as if all clocks agreed.
#
# T = 5s, D = min(T/30, 500ms) = 167ms. FAIL comes within 1.7 T: the last voter pings T/2 after the
# previous reply and waits T, and collecting the reports takes 0.2 T: 8.5s. The election takes 2 D
# at most, plus 0.5s for votes and cron ticks: 9.4s. A jump backwards has no effect, because older
# pong times are ignored.
#
# Fails with: trust-the-future
version: 1
name: clock_skew
about: A clock that runs a minute ahead does not delay the detection of others.
seed: 1
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 180s
timeline:
  - {at: 50s, for: 60s, fault: clock-skew, target: {node: 7}, offset: 60s}
  - {at: 60s, fault: kill, target: {node: 0}}
  - {at: 90s, for: 30s, fault: clock-skew, target: {node: 8}, offset: -60s}
  - {at: 100s, fault: kill, target: {node: 1}}
expect:
  - {metric: fail.max, max: 8.5s}
  - {state: covered, within: 9.4s, after: 60s}
  - {state: covered, within: 9.4s, after: 100s}
  - {event: fail-set, about: live, never: true}
  - {state: converged, by: end}
  - {invariant: all}
