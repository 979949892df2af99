# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three, under constant writes. During network maintenance,
# cluster-replica-no-failover is set. Primary 0 is partitioned, marked FAIL, and returns. A minute
# later, its machine is replaced by an empty one that answers with a different ID, which causes an
# immediate FAIL.
#
# A replica's heartbeats announce whether its primary has failed. Once all replicas announce this,
# they have also exchanged their offsets, and the best one requests votes without waiting. If a
# replica never withdrew its announcement after the first failure, its sibling would start
# immediately with outdated offsets. Both would consider themselves the best, and request votes in
# the same epoch.
#
# T = 5s. The partition lasts 3 T, and FAIL comes within 1.7 T. It ends 2 T after it came, and a
# ping is due T/2 later: by 41.5s. Failovers are allowed again at 60s.
#
# Fails with: V-4533
version: 1
name: old_alarm
about: Replicas exchange their offsets again when their primary fails a second time.
seed: 34
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s, cluster-replica-no-failover: true}
replication: {write_rate: 1MB/s}
duration: 180s
timeline:
  - {at: 20s, for: 15s, fault: partition, target: {node: 0}}
  - {at: 60s, action: config-set, target: {all: true}, config: {cluster-replica-no-failover: false}}
  - {at: 100s, for: 1s, fault: host-loss, target: {node: 0}, with_disk: false}
expect:
  - {event: election-started, min: 1, max: 1}
  - {event: promoted, min: 1, max: 1}
  - {state: covered, by: end}
  - {state: converged, by: end}
  - {invariant: all}
