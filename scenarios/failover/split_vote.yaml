# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. Two primaries die at once, so all three remaining voters must vote for
# the same replica. With this seed, both are marked FAIL by the same message. Neither replica knows
# of a failed shard ranked before its own, so both start immediately in the same epoch. Neither
# wins, so there is no claim that would restart them. Gossamer retries after 0.5 to 1s, while Valkey
# 9.1 and Redis wait 4 T, or a minute.
#
# T = 15s, D = 500ms. All three voters must suspect, and be heard by one node: 1.8 T = 27s. A retry
# comes within 2 D, one after a second meeting 4 D later; 2 D for a shard that had to wait, plus
# 0.5s for votes and cron ticks: 31.5s.
#
# Fails with: split-vote-waits
version: 1
name: split_vote
about: Two candidates split the votes of one epoch and retry soon afterwards.
seed: 4
rules: gossamer
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 180s
timeline:
  - {at: 60s, fault: kill, target: {role: primary, count: 2}}
expect:
  - {state: covered, within: 31.5s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
