version: 1
name: fuzz_42000198
about: 'sync_progress: a shard that could serve acknowledges no writes; slot 5412 of node 3 since 4.633 s, and nothing has changed since 8.652 s'
seed: 42000202
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-allow-reads-when-down: true, cluster-allow-replica-migration: false, cluster-blacklist-ttl: 20s, cluster-election-delay: 1s, cluster-manual-failover-timeout: 1s, cluster-message-gossip-perc: 30, cluster-migration-barrier: 2, cluster-node-timeout: 1s}
network: {latency: 5ms, loss: 2%, vanished_address: refuse}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, value_size: 20000, persistence: none, server: {auto-aof-rewrite-min-size: 64kb, key-load-delay: 30000, no-appendfsync-on-rewrite: yes, repl-diskless-sync-delay: 1, shutdown-timeout: 0, sync-replica-timeout: 3000, sync-replication: yes}, socket_buffer: 8192, mixed: {clients: 2, rate: 60, tags: 2}}
duration: 35s
timeline:
  - {at: [4.7s, 7.7s], when: in-sync, for: 659ms, fault: pause, target: {role: primary, shard: 0, one: true}}
  - {at: 4.754s, for: 445ms, fault: partition, target: {node: 3}}
  - {at: 5.199s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 5.199s, for: 108ms, fault: partition, target: {node: [0, 3]}}
  - {at: 7.024s, for: 744ms, fault: partition, target: {node: [0, 3]}}
  - {at: 7.768s, for: 884ms, fault: partition, between: [{node: 0}, {node: 3}, {node: 3}]}
expect:
  - {invariant: sync_progress}
