# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. For half a minute every second message from and to the primaries arrives
# with a flipped bit, some of them in the name of a node that gossip tells of. A name that cannot be
# one voids the gossip of the whole message. Otherwise there would be a node that nobody can forget,
# and a nodes.conf that cannot be read.
#
# T = 5s. No bound depends on time.
#
# Fails with: R-12921
version: 1
name: illegal_names
about: Gossip about names that cannot exist is thrown away.
seed: 3
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 120s
timeline:
  - {at: 30s, for: 30s, fault: corrupt, target: {nodes: 0-2}, probability: 50%}
expect:
  - {invariant: saved_state}
