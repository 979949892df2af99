# Node 3 restarts with files from before its promotion. Node 0 has the highest offset, but only node 4 has node 3's writes.
version: 1
name: diverged_predecessor_is_ahead
seed: 35000086
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b]
  config: {cluster-node-timeout: 1s}
network: {vanished_address: refuse}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-no, server: {data-plane-stall-timeout: 500, key-load-delay: 30000, rdb-key-save-delay: 20000, shutdown-timeout: 0}, mixed: {clients: 4, rate: 20, tags: 1, commands: [hashes, sorted-sets, keys, transactions, scripts, replica-reads]}}
duration: 16s
timeline:
  - {at: 4.422s, action: command, target: {node: 1}, command: BGSAVE}
  - {at: 4.86s, for: 4.552s, fault: partition, target: {node: 0}}
  - {at: 6.506s, for: 526ms, fault: host-loss, target: {node: 3}}
  - {at: 8.003s, action: config-set, target: {all: true}, config: {cluster-replica-no-failover: true}}
  - {at: 8.647s, for: 418ms, fault: host-loss, target: {node: 0}}
expect:
  - {invariant: kept_writes}
