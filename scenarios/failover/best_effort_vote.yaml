# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Primary 0 dies while the disk of primary 1 is full. With best-effort, node 1 sends a vote that it
# could not save, and the replica is elected. That gives up the invariant durable_vote.
#
# Fails with: best-effort-ignored
version: 1
name: best_effort_vote
about: With best-effort saves, a voter with a full disk still votes.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 3s, cluster-config-save-behavior: best-effort}
duration: 40s
timeline:
  - {at: 10s, fault: disk-full, target: {node: 1}}
  - {at: 10s, fault: kill, target: {node: 0}}
expect:
  - {state: served, within: 5s, after: 10s}
  - {invariant: vote_once}
  - {invariant: one_writer}
