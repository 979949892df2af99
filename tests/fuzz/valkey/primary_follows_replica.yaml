# Twelve nodes with slow disks form a cluster of three shards of four. Collisions raise the config
# epochs of the nodes without slots, before the operator makes them replicas.
#
# A primary that has been blocked by an fsync reads a new replica's latest heartbeat first, and then
# an older one from the other link, in which that node is a primary without slots. Valkey 9.1 takes
# this for a failover with a higher epoch and follows its own replica. The shard's slots then have no
# owner, and the cluster stays down. circle_of_siblings has the same race among replicas.
#
# The race is rare: this seed and the kill give it on Debian's Valkey 9.1.2. Use --binary, since the
# model does not finish creating a cluster after such a kill.
#
# Binaries violate: progress
version: 1
name: primary_follows_replica
about: A primary keeps its slots when an older heartbeat of its new replica arrives late.
seed: 700616
cluster:
  shards: 3
  replicas_per_shard: 3
  start: meet
  config: {cluster-node-timeout: 1s}
network: {latency: {p50: 300us, p99: 2ms}}
disk: {fsync: 200ms}
duration: 39s
timeline:
  - {at: 400ms, for: 504ms, fault: kill, target: {node: 4}}
expect:
  - {invariant: all}
  - {invariant: progress}
