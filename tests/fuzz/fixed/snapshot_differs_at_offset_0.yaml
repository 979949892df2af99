version: 1
name: snapshot_differs_at_offset_0
about: 'restored_data: the RDB file of node 4 differs from node 1 at offset 0; {7182}:sorted is zset [f2=5, f3=4, v90=5, v91=6] instead of nothing'
seed: 801279
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
replication: {lag: 200ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, server: {data-plane-stall-timeout: 500, repl-diskless-sync-delay: 1}, mixed: {clients: 1, rate: 15, tags: 3, commands: sorted-sets}}
duration: 18s
timeline:
  - {at: 4s, for: 6s, fault: host-loss, target: {node: 1}}
  - {at: 11s, action: failover, target: {node: 1}, mode: force}
  - {at: 12s, action: failover, target: {node: 4}}
expect:
  - {invariant: restored_data}
