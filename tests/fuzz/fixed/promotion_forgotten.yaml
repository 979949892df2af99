version: 1
name: promotion_forgotten
about: 'one_writer: node 1 serves 5462 slots for which node 4, which it replaced, still accepts writes'
seed: 16179
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 10s}
duration: 314s
timeline:
  - {at: [79s, 109s], when: promoted, for: 44s, fault: host-loss, target: {triggered: true}}
  - {at: 104s, action: rolling-restart, target: {shard: 1}}
  - {at: 121s, action: rolling-restart, target: {shard: 1}, order: replicas-first, failover_first: false, shutdown_on_sigterm: failover, down: 30s, address: reused}
expect:
  - {invariant: one_writer}
