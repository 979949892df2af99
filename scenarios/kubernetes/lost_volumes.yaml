# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two of three primaries are lost with their local disks, and their pods return empty. The third
# primary is no majority, so no election can succeed. The Helm chart's agents promote the replicas,
# attach the new pods to them, and forget the old IDs.
#
# Fails with: forget-without-blacklist
version: 1
name: lost_volumes
about: The Helm chart's agents repair a cluster in which most primaries have lost their volumes.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-allow-replica-migration: no}
workload: {rate: 50}
duration: 40s
timeline:
  - {at: 5s, for: 3s, fault: host-loss, target: {node: 0-1}, with_disk: false, address: new}
  - {at: 5s, action: reconcile, target: {all: true}, timeout: 30s}
expect:
  - {state: converged, by: end}
  - {metric: single-copy-shards, max: 0}
  - {metric: client-lost-writes, max: 0}
  - {metric: failed-operations, max: 0}
  - {invariant: all}
