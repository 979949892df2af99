# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A new synchronous shard crashes as it claims its first slots, and the source fails over twice
# meanwhile. Gossip then gives the slots to the source, but the record keeps them in the new shard.
#
# Fails with: restarted-member-leaves
version: 1
name: restarted_new_shard
about: A new synchronous shard that restarts during its first import keeps its keys.
cluster: {shards: 1, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
disk: {fsync: 10ms}
workload: {clients: 2, rate: 20, keys: 50, reads: 30%, persistence: aof-always, server: {sync-replication: "yes"}}
duration: 55s
timeline:
  - {at: 1s, action: add-node, replicas: 1}
  - {at: 8s, action: migrate-slots, target: {node: 0}, to: {node: 3}, slots: 0-8191, mode: atomic}
  - {at: [8s, 10s], when: config-epoch-changed, delay: 0ms, for: 8s, fault: kill, target: {node: [3,4]}}
  - {at: 11s, action: failover, target: {node: 1}}
  - {at: 13s, action: failover, target: {node: 2}}
expect:
  - {invariant: all}
