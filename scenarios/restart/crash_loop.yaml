# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards. Primary 4 dies and is replaced. Then primary 0 crashes every ten seconds
# and restarts after three, which is too quick for failure detection. It is never replaced, and its
# slots are down for 5s of every 10s, because a primary waits 2s after starting. A supervisor should
# keep it down for longer than T. It must never forget the epoch of its last vote.
#
# T = 15s. Silence never lasts T, so there is no suspicion: one election, for primary 4, within 1.7
# T + 2 D + 0.5s = 27s.
#
# Fails with: forgets-vote
version: 1
name: crash_loop
about: A primary that crashes and returns faster than the node timeout is never replaced.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 270s
timeline:
  - {at: 40s, fault: kill, target: {node: 4}}
  - {at: 90s, every: 10s, times: 8, for: 3s, fault: kill, target: {node: 0}}
expect:
  - {state: covered, within: 27s, after: 40s}
  - {event: election-started, min: 1, max: 1}
  - {event: fail-set, about: live, never: true}
  - {state: converged, by: end}
  - {invariant: all}
