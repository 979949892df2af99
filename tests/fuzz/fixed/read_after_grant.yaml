version: 1
name: read_after_grant
about: 'exclusive_writes: two primaries have answered for slot 0; `ZADD {3560}:sorted 1 v382` on node 1 at 11.419 s, then `SISMEMBER {3560}:set f0` on node 0 at 11.549 s, then `ZRANGE {3560}:sorted 0 -1 WITHSCORES` on node 1 at 11.602 s'
seed: 32010528
cpu: {preset: redis-7, scale: 2, cores_per_machine: 2, nodes_per_machine: 8}
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-allow-replica-migration: false, cluster-manual-failover-timeout: 20s, cluster-node-timeout: 1s, cluster-replica-validity-factor: 3, cluster-require-full-coverage: false}
network: {latency: 5ms, loss: 0.1%, vanished_address: refuse}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, value_size: 20000, persistence: aof-always, server: {data-plane-stall-timeout: 500, key-load-delay: 30000, no-appendfsync-on-rewrite: yes, rdb-key-save-delay: 20000, repl-diskless-load: flush-before-load, shutdown-timeout: 1}, mixed: {clients: 4, rate: 60, tags: 1}}
duration: 50s
timeline:
  - {at: [4.397s, 7.397s], when: vote-granted, action: command, target: {triggered: true}, command: BGSAVE}
  - {at: [7.647s, 10.647s], when: snapshot, action: command, target: {node: 0}, command: BGSAVE}
  - {at: [9.892s, 12.892s], when: slots-changed, for: 1.092s, fault: partition, target: {node: 0}}
  - {at: 10.58s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 1, one: true}, slots: 0}
  - {at: 10.97s, fault: partition, target: {role: primary, shard: 0, one: true}}
  - {at: [11.636s, 14.636s], when: full-sync, delay: 14ms, action: failover, target: {role: replica, shard: 1, count: 2}}
  - {at: 12.118s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 12.135s, for: 3.34s, fault: disk-stall, target: {node: 1}}
  - {at: 14.597s, fault: partition, between: [{node: [2, 4, 7]}, {node: 8}]}
  - {at: 14.655s, for: 105ms, fault: kill, target: {node: 6}}
expect:
  - {invariant: exclusive_writes}
