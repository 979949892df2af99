# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A job of the Helm chart drains the fourth shard when the operator returns to four shards. The job
# of that upgrade takes over, the first one stops, and the slots move back. Another upgrade then
# replaces every pod.
#
# Fails with: no-demotion
version: 1
name: scale_in_taken_back
about: Of two jobs of the Helm chart that move slots in opposite directions, the later one wins.
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-allow-replica-migration: no}
workload: {rate: 50}
duration: 50s
timeline:
  - {at: 2s, action: reconcile, target: {shard: 3}, mode: retire, timeout: 10s}
  - {at: 2700ms, action: reconcile, target: {all: true}, mode: apply, timeout: 10s}
  - {at: 15s, action: reconcile, target: {all: true}, mode: upgrade, timeout: 30s}
expect:
  - {state: converged, by: end}
  - {metric: client-lost-writes, max: 0}
  - {metric: failed-operations, max: 0}
  - {invariant: all}
