version: 1
name: new_epoch_while_voters_change
about: 'fresh_views: node 2 sees node 3 as a replica with slots'
seed: 9203995
cluster:
  shards: 3
  replicas_per_shard: 2
  start: cold
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
replication: {write_rate: 100kB/s, lag: 500ms}
duration: 94s
timeline:
  - {at: 2.349s, for: 4.644s, fault: shutdown, target: {node: 1}}
  - {at: 19.94s, fault: disk-full, target: {node: 4}}
  - {at: 20.257s, for: 1.86s, fault: partition, target: {node: [1, 6]}}
  - {at: 20.297s, for: 85ms, fault: disk-full, target: {node: 5}}
  - {at: 20.297s, for: 974ms, fault: host-loss, target: {node: 5}}
  - {at: 20.299s, for: 4.364s, fault: partition, target: {node: 5}, direction: from}
  - {at: 20.346s, for: 9s, fault: partition, target: {all: true}, shape: halves}
  - {at: 22.117s, for: 523ms, fault: partition, target: {node: [1, 5]}}
  - {at: 22.394s, action: failover, target: {role: replica, count: 2}, mode: force}
  - {at: 22.535s, action: restart, target: {node: 5}}
  - {at: 22.908s, for: 507ms, fault: host-loss, target: {node: 1}}
  - {at: [24.173s, 27.173s], when: election-started, delay: 1.049s, action: migrate-slots, target: {role: primary, shard: 2, one: true}, to: {role: primary, shard: 0, one: true}, slots: 10923-16383}
expect:
  - {invariant: fresh_views}
