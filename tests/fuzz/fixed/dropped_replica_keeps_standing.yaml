# Node 2 reaches the voters, but neither its shard nor a seat that knows of its drop. It must not keep
# taking the shard from node 7.
version: 1
name: dropped_replica_keeps_standing
seed: 2
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}}
network: {latency: 5ms}
workload: {clients: 2, rate: 10, keys: 30, reads: 30%, persistence: all, server: {min-sync-replicas: 0, sync-replica-timeout: 300, sync-replication: yes}}
duration: 35s
timeline: [{at: 5s, fault: partition, target: {all: true}, shape: ring}]
expect: [{metric: elections-won, max: 10}]
