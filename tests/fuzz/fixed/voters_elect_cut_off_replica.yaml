version: 1
name: voters_elect_cut_off_replica
about: 'sync_progress: in a ring, the voters keep replacing a primary that serves by a replica that can win no term'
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
  - {at: 1s, fault: clock-skew, target: {node: 0}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 1}, drift: 4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 2}, drift: 4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 3}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 4}, drift: 4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 5}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 6}, drift: 4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 7}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 8}, drift: -4.9ms, mode: monotonic}
  - {at: 4.058s, action: restart, target: {node: 4}}
  - {at: 4.508s, action: rolling-restart, target: {shard: 0}, order: ordinal, stop: kill, down: 3s}
  - {at: 4.522s, for: 379ms, fault: partition, target: {node: [2, 8]}}
  - {at: 4.901s, for: 113ms, fault: partition, target: {node: 7-8}}
  - {at: 4.973s, fault: partition, target: {all: true}, shape: ring}
  - {at: 5.014s, for: 941ms, fault: partition, between: [{node: 2}, {node: 7}, {node: 8}]}
  - {at: 5.04s, action: failover, target: {node: 8}, mode: takeover}
  - {at: 5.955s, action: failover, target: {node: 8}, mode: force}
  - {at: 5.955s, for: 252ms, fault: partition, between: [{node: 2}, {node: 7}, {node: 8}]}
  - {at: 7.973s, for: 6.644s, fault: host-loss, target: {node: [0, 4]}}
  - {at: 8.111s, for: 3.504s, fault: disk-full, target: {node: 0}}
  - {at: 8.535s, for: 1.127s, fault: partition, between: [{node: 0}, {node: 1-8}], direction: to}
  - {at: 9.973s, action: command, target: {node: 3}, command: CLUSTER FAILOVER ACCEPT-LOSS}
  - {at: 11.102s, for: 477ms, fault: kill, target: {node: 0}}
  - {at: 18.079s, for: 4.452s, fault: pause, target: {node: 4}}
  - {at: 18.132s, for: 3.384s, fault: slow, target: {node: 3}, factor: 100}
  - {at: 20.579s, for: 305ms, fault: slow, target: {one: true}, factor: 10}
  - {at: [20.645s, 23.645s], when: full-sync, for: 4.492s, fault: host-loss, target: {node: 0}}
  - {at: 21.168s, for: 4.26s, fault: disk-full, target: {node: 0}}
expect:
  - {invariant: sync_progress}
