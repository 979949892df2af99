# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. A replica has been down for 90s when its primary crashes and restarts.
#
# T = 15s. nodes.conf lists the replica as absent, so the data check ends with the usual 2s delay.
#
# Fails with: absent-replica-awaited
version: 1
name: crash_with_dead_replica
about: With a timeout, a restarted primary does not wait for a replica that was lost long ago.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-data-check-timeout: 15s}}
replication: {write_rate: 100KB/s}
duration: 180s
timeline:
  - {at: 30s, fault: host-loss, target: {node: 3}}
  - {at: 120s, for: 1s, fault: kill, target: {node: 0}}
expect:
  - {state: served, within: 5s, after: 121s}
  - {invariant: all}
