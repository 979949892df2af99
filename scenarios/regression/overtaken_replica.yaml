# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twenty-eight nodes lose most packets for a while, and a primary is replaced. One node receives a
# sibling's last message about the old primary after its first about the new one. Gossip refreshes
# that sibling's pong time so often that no ping is due.
#
# T = 10s. After T / 2, a node pings any replica whose primary has no slots.
#
# Fails with: empty-claim-believed
version: 1
name: overtaken_replica
about: A node pings a replica that appears to replicate another replica.
seed: 101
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
