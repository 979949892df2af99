# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# With appendfsync always, a commit waits for fsyncs of the primary and of its replica, and for
# those that were under way. With disks and a stream this slow, that takes longer than the clients
# wait. Nothing has failed, yet they get no acknowledgement until the replica is partitioned and
# dropped. No acknowledged write is lost.
#
# Fails with: sync-in-set
version: 1
name: slow_commits
about: Clients time out if a commit takes longer than they wait, although the shard is healthy.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
disk: {fsync: 200ms}
replication: {lag: 200ms}
workload:
  clients: 1
  rate: 20
  keys: 1
  reads: 0%
  persistence: aof-always
  server: {sync-replication: "yes", sync-replica-timeout: 3000}
duration: 40s
timeline:
  - {at: 15s, for: 10s, fault: partition, target: {node: 3}}
  - {at: 25s, for: 8s, fault: host-loss, target: {node: 0}}
expect:
  - {metric: client-errors, min: 200}
  - {invariant: no_lost_write}
