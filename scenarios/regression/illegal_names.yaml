# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. For half a minute, every second message from and to the primaries
# arrives with a flipped bit, sometimes in a gossiped node ID. An invalid ID voids all gossip in the
# message. Otherwise, it would create a node that cannot be forgotten and a nodes.conf that cannot
# be read.
#
# T = 5s. No bound depends on time.
#
# Fails with: R-12921
version: 1
name: illegal_names
about: Gossip with invalid node IDs is discarded.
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
