# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with clients and slow disks. A plain CLUSTER FAILOVER is followed by FORCE. The replica
# wins and serves, but its bus is cut off while it saves the claim, so no other node hears of it.
#
# T = 3s. After 5s, the old primary abandons the first failover and resumes in a new epoch. FORCE
# does not wait for a lease, so the writes that the replica has acknowledged in the meantime are
# lost.
#
# Fails with: no-demotion
version: 1
name: forced_successor_unheard
about: A replica that FORCE promotes loses its writes if the old primary's claim prevails.
seed: 8439
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 3s}
disk: {fsync: 200ms}
workload: {clients: 10, rate: 10, keys: 100, reads: 30%}
duration: 60s
timeline:
  - {at: 21.6s, action: failover, target: {node: 5}}
  - {at: 21.8s, action: failover, target: {node: 5}, mode: force}
  - {at: 22.3s, for: 14s, fault: partition, mode: bus, target: {node: 5}}
expect:
  - {metric: client-lost-writes, min: 1}
  - {metric: failovers-excused, min: 1}
  - {metric: single-copy-shards, max: 0}
  - {state: converged, by: end}
  - {invariant: all}
