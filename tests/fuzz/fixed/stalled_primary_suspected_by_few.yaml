# What happened to node 8:
#   nothing happened to it or by it
version: 1
name: stalled_primary_suspected_by_few
about: 'sync_progress: in a ring, a primary reaches no replica, and too few seats share their suspicion of it'
seed: 32009571
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-allow-reads-when-down: true, cluster-blacklist-ttl: 5s, cluster-election-delay: 50ms, cluster-link-sendbuf-limit: 65536B, cluster-manual-failover-timeout: 20s, cluster-node-timeout: 1s, cluster-replica-validity-factor: 0, cluster-require-full-coverage: false}
network: {latency: 5ms, vanished_address: refuse}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, wait: 1, persistence: all, server: {auto-aof-rewrite-min-size: 4kb, data-plane-stall-timeout: 500, key-load-delay: 30000, min-sync-replicas: 1, rdb-key-save-delay: 1000, shutdown-timeout: 1, sync-replica-timeout: 300, sync-replication: yes}, mixed: {clients: 4, rate: 60, tags: 1}}
duration: 53s
timeline:
  - {at: 1s, fault: clock-skew, target: {node: 7}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 8}, drift: -4.9ms, mode: monotonic}
  - {at: 4.058s, action: restart, target: {node: 4}}
  - {at: 4.508s, action: rolling-restart, target: {shard: 0}, order: ordinal, stop: kill, down: 3s}
  - {at: 4.522s, for: 379ms, fault: partition, target: {node: [2, 8]}}
  - {at: 4.901s, for: 113ms, fault: partition, target: {node: 7-8}}
  - {at: 4.973s, fault: partition, target: {all: true}, shape: ring}
expect:
  - {invariant: sync_progress}
