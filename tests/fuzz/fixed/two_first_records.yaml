# A replaced primary that is cut off from the bus, and its successor, get ENABLE at once. Only the successor may create a record.
version: 1
name: two_first_records
seed: 2229
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
workload: {clients: 2, rate: 10, keys: 30}
duration: 40s
timeline:
  - {at: 10.1s, for: 5s, fault: partition, mode: bus, target: {node: 0}}
  - {at: 14s, action: command, target: {node: 0}, command: CLUSTER SYNC ENABLE}
  - {at: 14s, action: command, target: {node: 3}, command: CLUSTER SYNC ENABLE}
expect:
  - {invariant: all}
  - {metric: client-lost-writes, max: 0}
