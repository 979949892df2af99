version: 1
name: clone_with_min_replicas_to_write
about: A machine that was cloned with its data files is emptied and joins, although min-replicas-to-write refuses FLUSHALL.
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 2, rate: 20, keys: 30, persistence: aof-always, min_replicas_to_write: 1}
duration: 70s
timeline:
  - {at: 4s, procedure: ops, action: copy-disk, target: {node: 0}}
  - {at: 4s, procedure: ops, action: add-node, restore: data, copy_of: 0, to_shard: 0}
expect:
  - {invariant: operation_progress}
