# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Primary 1 restarts without its data. Its replica may not take over, so the primary copies from it.
# With replica-serve-stale-data no, that replica answers MASTERDOWN to clients meanwhile, but must
# still send its data.
#
# Fails with: restart-unchecked
version: 1
name: copy_from_stale_replica
about: A restarted primary copies from a replica that serves no stale data.
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true}
workload:
  {clients: 1, rate: 10, keys: 30, reads: 30%, persistence: none, server: {replica-serve-stale-data: no}}
duration: 45s
timeline:
  - {at: 7s, for: 2s, fault: kill, target: {node: 1}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {state: served, within: 10s, after: 9s}
  - {invariant: progress}
  - {invariant: all}
