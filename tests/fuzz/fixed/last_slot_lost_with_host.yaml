version: 1
name: last_slot_lost_with_host
about: 'progress: slots have no owner; the target restarts without the last slot of a source that has become its replica'
seed: 1
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
disk: {fsync: 200ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%}
duration: 75s
timeline:
  - {at: 5s, action: migrate-slots, target: {node: 0}, to: {node: 2}, mode: atomic, slots: 2-4095}
  - {at: 18s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0-1}
  - {at: 18700ms, for: 1s, fault: host-loss, target: {node: 1}}
expect:
  - {invariant: progress}
  - {invariant: all}
