# The replicas get sync-replication when their primary is already gone, so it cannot say that the shard is asynchronous.
version: 1
name: directive_during_failover
seed: 1
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
workload: {clients: 2, rate: 10, keys: 30}
duration: 40s
timeline:
  - {at: 10s, fault: host-loss, target: {node: 0}}
  - {at: 11s, action: command, target: {node: [3, 4]}, command: CONFIG SET sync-replication yes}
expect:
  - {invariant: all}
  - {metric: client-unrecovered, max: 0}
