# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Replica 3 misses some writes, and then starts together with its primary. An operator
# sends it CLUSTER FAILOVER while it waits for its full sync.
#
# After a restart from append-only files, both nodes of Valkey have the replication offset 0. The
# replica takes itself for caught up, is promoted, and erases the missed writes on the primary too.
#
# On a real kernel with Valkey 9.1.2 and two nodes, the key was lost in 3 of 3 runs in which the
# replica started 1.5 s after its primary, and in 1 of 4 in which they started together.
#
# Binaries violate: kept_writes
version: 1
name: failover_at_offset_zero
about: A planned failover just after a restart loses nothing.
seed: 1
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 3s}}
workload: {clients: 2, rate: 20, keys: 30, reads: 0%, persistence: aof-always}
duration: 25s
timeline:
  - {at: 6s, for: 4s, fault: kill, target: {node: 3}}
  - {at: 10s, action: restart, target: {node: 0}}
  - {at: 11s, action: failover, target: {node: 3}}
expect:
  - {invariant: kept_writes}
