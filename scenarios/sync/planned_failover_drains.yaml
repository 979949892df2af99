# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A planned failover while many replies wait for a distant replica. The primary confirms its pause
# only when they have left, because the end of its term would close their connections.
#
# Fails with: no-demotion
version: 1
name: planned_failover_drains
about: A planned failover lets the replies that wait for a commit leave first.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s}
workload:
  clients: 10
  rate: 300
  keys: 30
  retries: 0
  server: {sync-replication: "yes"}
duration: 10s
timeline:
  - {at: 5s, for: 3s, fault: delay, between: [{node: 0}, {node: 4}], latency: 100ms}
  - {at: 6s, action: failover, target: {node: 3}}
expect:
  - {event: promoted, min: 1, max: 1}
  - {metric: client-errors, max: 0}
  - {invariant: all}
