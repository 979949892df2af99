# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twenty-eight nodes lose most packets for a while, and a primary is replaced. One node reads a
# sibling's last word about the old primary after its first about the new one. Gossip vouches for that
# sibling so often that no ping is due.
#
# T = 10s. After T / 2 a node asks who follows a node without slots.
#
# Fails with: empty-claim-believed
version: 1
name: overtaken_replica
about: A node asks a replica that seems to follow a replica.
seed: 21
cluster:
  shards: 7
  replicas_per_shard: 3
  config: {cluster-message-gossip-perc: 100, cluster-node-timeout: 10s}
network: {latency: [200us, 40ms]}
duration: 232s
timeline:
  - {at: 40s, for: 32s, fault: loss, target: {all: true}, shape: isolate, probability: 80%}
expect:
  - {state: ok, by: end}
  - {invariant: all}
