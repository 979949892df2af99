# Node 0 reaches its committee and serves, but the voters cannot reach it. Their FAIL is correct.
version: 1
name: sync_primary_cut_off_from_voters
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false, cluster-replica-no-failover: yes}
workload: {clients: 2, rate: 10, keys: 30, server: {sync-replication: yes}}
duration: 25s
timeline: [{at: 5s, fault: partition, between: [{node: 0}, {node: [1, 2]}]}]
