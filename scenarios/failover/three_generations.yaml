# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three. A shard's primary dies and returns, then its successor does,
# and then the next successor. Each returns as a replica of the current primary, and can be elected
# again.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T: the last voter pings T/2 after the previous reply and
# waits T, and collecting the reports takes 0.2 T: 8.5s. The first replica starts within 2 D, the
# other one 2 D later, plus 0.5s for votes and cron ticks: 1.7 T + 4 D + 0.5s = 9.7s. A node that
# returns is taken back with its first answer: T/5 until it is tried, and a primary serves 2s after
# its start.
#
# Fails with: old-claims-win
version: 1
name: three_generations
about: Three successive primaries of a shard die, and each returns as a replica.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 330s
timeline:
  - {at: 60s, for: 40s, fault: kill, target: {shard: 0, role: primary}}
  - {at: 120s, for: 40s, fault: kill, target: {shard: 0, role: primary}}
  - {at: 180s, for: 40s, fault: kill, target: {shard: 0, role: primary}}
  - {at: 240s, fault: kill, target: {shard: 0, role: primary}}
expect:
  - {event: election-won, min: 4, max: 4}
  - {metric: outage.max, max: 9.7s}
  - {state: ok, by: 110s}
  - {state: ok, by: 170s}
  - {state: ok, by: 230s}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
