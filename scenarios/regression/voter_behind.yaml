# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Eight nodes. Primary 0 receives a slot from primary 1, and dies before its claim is delivered.
# Voter 3 is partitioned from node 1 at that time, still sees node 1 as the owner, and denies its
# vote, which is needed.
#
# T = 5s. The voter asks node 1 and the candidate asks again, a few times at most. Valkey and Redis
# wait 4 T, and lose the slot if the old primary comes back without it meanwhile.
#
# On a real kernel with Valkey 9.1.2, 8 nodes, T = 3 s, a firewall: the replica was promoted 12 s
# after the network had healed.
#
# Fails with: split-vote-waits
version: 1
name: voter_behind
about: A candidate soon retries when a voter with outdated information rejects it.
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 100s
timeline:
  - {at: 20s, for: 5.3s, fault: partition, between: [{node: 1}, {node: 3}]}
  - {at: 20s, action: migrate-slots, target: {node: 1}, to: {node: 0}, slots: 4096}
  - {at: 20s, fault: kill, target: {node: 0}}
expect:
  - {event: vote-refused, min: 1}
  - {state: covered, within: 13s, after: 20s}
  - {state: ok, by: end}
  - {invariant: all}
