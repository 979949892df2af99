# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary whose only replica is paused. On a binary, the clients also call WAIT inside scripts.
#
# Redis then compares the replicas with the offset of the script's own client, not with that of its
# caller, and counts a replica that lacks the caller's write. Valkey 8 has fixed this.
#
# On a real kernel with Redis 8.0.6 and a stopped replica, WAIT after a SET returned 1 in a script,
# and 0 outside of it.
#
# Binaries violate: confirmed_writes
version: 1
name: wait_in_script
about: WAIT does not count a replica that is paused.
seed: 1
cluster:
  shards: 1
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 5, keys: 10, mixed: {clients: 4, rate: 60, tags: 1, commands: [lists, wait]}}
duration: 20s
timeline:
  - {at: 5s, for: 8s, fault: pause, target: {node: 1}}
expect:
  - {invariant: all}
