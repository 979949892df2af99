# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes with latencies of up to 300 ms form a cluster of three shards of four. The operator
# assigns the replicas before all nodes know the slots.
#
# A new replica still has an older heartbeat in flight, in which it claims to be a primary without
# slots. A sibling receives the newer heartbeat first, over the other link, and then the older one.
# Valkey 9.0 and 9.1 treat the sender as the new primary of their apparently empty shard, and follow
# it. Two siblings that do this replicate from each other forever, so neither gets data or can
# replace the real primary.
#
# Fails with: empty-claim-believed
version: 1
name: circle_of_siblings
about: Replicas of a new shard follow their primary, not each other.
seed: 36
cluster:
  shards: 3
  replicas_per_shard: 3
  start: meet
  config: {cluster-node-timeout: 2s}
network: {latency: [100us, 300ms]}
duration: 80s
expect:
  - {state: converged, by: end}
  - {invariant: all}
