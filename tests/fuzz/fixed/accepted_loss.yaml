version: 1
name: accepted_loss
about: 'kept_writes: the write to key:0 at 1085 ms is lost, although a copy existed'
seed: 17289
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-replica-no-failover: true}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 46s
timeline:
  - {at: 22s, for: 100ms, fault: host-loss, target: {node: 0}}
  - {at: 31s, for: 6s, fault: host-loss, target: {node: 3}}
  - {at: 35s, action: command, target: {node: 0}, command: CLUSTER FAILOVER ACCEPT-LOSS}
expect:
  - {invariant: kept_writes}
