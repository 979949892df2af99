# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The disks of two of the three primaries fill up and stay full. Both ask for a successor, but
# neither can save a vote, so no replica gets a quorum. After five node timeouts the replicas take
# over through their committees.
#
# Fails with: takeover-without-epoch
version: 1
name: voters_disks_full
about: Synchronous shards hand over although too few primaries can save a vote.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload:
  clients: 4
  rate: 20
  keys: 30
  persistence: aof-everysec
  server: {sync-replication: "yes"}
duration: 32s
timeline:
  - {at: 5s, fault: disk-full, target: {nodes: [0, 1]}}
expect:
  - {metric: client-error-time, max: 12s}
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: sync_progress}
  - {invariant: all}
