# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Valkey runs in the pods of the Helm chart, without persistence. One primary crashes and is
# restarted at once, and another one is evicted. By itself, the first would return empty and erase
# its replica. Its agent holds it back until that replica has taken over, and the second one's agent
# hands over before the shutdown.
#
# Fails with: fail-alone
version: 1
name: pod_life_cycle
about: The Helm chart's agents keep the data of Valkey through a crash and an eviction.
seed: 1
rules: valkey-9.1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-allow-replica-migration: no}
workload: {rate: 50, persistence: none}
duration: 50s
timeline:
  - {at: 2s, action: reconcile, target: {all: true}, mode: pods}
  - {at: 10s, for: 100ms, fault: kill, target: {node: 0}}
  - {at: 25s, for: 10s, fault: shutdown, target: {node: 1}, address: new}
expect:
  - {state: converged, by: end}
  - {metric: single-copy-shards, max: 0}
  - {metric: client-lost-writes, max: 0}
  - {metric: failed-operations, max: 0}
  - {invariant: all}
