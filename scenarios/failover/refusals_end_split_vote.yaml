# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two of five primaries die at once, so all three remaining voters must vote for the same replica.
# The links are slow, and with this seed both replicas ask in the same epoch. Each is refused by a
# voter, and asks again at once. Valkey 9.1 waits 4 T instead.
#
# T = 5s, and FAIL comes within 1.8 T. A few rounds take less than 3s.
#
# Fails with: vote-twice
version: 1
name: refusals_end_split_vote
about: Valkey 9.2 repeats an election as soon as the voters' refusals rule out a quorum.
seed: 39
rules: valkey-9.2
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
network:
  latency: {p50: 30ms, p99: 100ms}
duration: 60s
timeline:
  - {at: 20s, fault: kill, target: {node: [0, 1]}}
expect:
  - {event: election-restarted, min: 1}
  - {event: election-expired, never: true}
  - {state: covered, within: 12s, after: 20s}
  - {invariant: all}
