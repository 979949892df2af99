# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A replica is moved to another shard. During the 5s before its full sync starts, an operator sends
# it CLUSTER FAILOVER FORCE. It is elected and all keys of the shard are lost, as in Valkey and
# Redis, because FORCE does not check for data.
#
# Fails with: no-demotion
version: 1
name: forced_heir
about: FORCE promotes a replica that has just joined a shard and has none of its keys.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s}
workload: {clients: 10, rate: 200, persistence: all, server: {repl-diskless-sync-delay: 5}}
duration: 120s
timeline:
  - {at: 40s, action: replicate, target: {node: 3}, to: {node: 2}}
  - {at: 42s, action: failover, target: {node: 3}, mode: force}
expect:
  - {event: promoted, min: 1}
  - {metric: client-lost-writes, min: 300}
  - {state: ok, by: end}
  - {invariant: all}
