# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. A replica lost its replication link long ago, and then its primary
# dies. The replica's data is too old, so it does not start an election. The slots stay down until
# an operator forces a failover, which does not happen here.
#
# T = 5s, and the validity factor is 1, so the data may be 10s (repl-ping-replica-period) + 1 T old,
# plus T for detecting the failure: 20s. The link breaks 60s after the partition (repl-timeout), so
# at 180s the data is more than a minute old.
#
# Fails with: data-age-ignored
version: 1
name: data_too_old
about: A replica whose data is too old does not fail over automatically.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s, cluster-replica-validity-factor: 1}
replication: {write_rate: 1MB/s}
duration: 240s
timeline:
  - {at: 40s, for: 139s, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 178s, fault: kill, target: {node: 0}}
expect:
  - {event: cant-failover, min: 1}
  - {event: election-started, never: true}
  - {event: promoted, never: true}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
