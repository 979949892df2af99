# The replaced node 2 keeps an imported slot, and takes a higher epoch before the others hear of its successor.
version: 1
name: predecessor_overtakes_successor
seed: 34007837
cpu: redis-7
cluster:
  shards: 4
  replicas_per_shard: 2
  config: {cluster-allow-reads-when-down: true, cluster-allow-replica-migration: false, cluster-blacklist-ttl: 20s, cluster-message-gossip-perc: 30, cluster-node-timeout: 1s}
network: {loss: 0.1%}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, min_replicas_to_write: 1, server: {maxmemory-policy: allkeys-random, repl-diskless-load: flush-before-load, repl-diskless-sync-delay: 1, repl-timeout: 2, replica-serve-stale-data: no, sync-reads: confirmed, sync-replica-timeout: 3000, sync-replication: yes}, mixed: {clients: 3, rate: 20, tags: 1, commands: [sorted-sets, streams, keys, transactions, scripts, blocking, replica-reads, scan]}}
duration: 59s
timeline:
  - {at: 4.946s, action: add-node, to_shard: 0}
  - {at: 4.975s, for: 552ms, fault: bandwidth, between: [{node: 0}, {node: 2}], direction: from, rate: 125kB/s}
  - {at: [5.588s, 8.588s], when: manual-failover-started, for: 8.78s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 5.723s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: [5.792s, 8.792s], when: slots-changed, delay: 117ms, action: migrate-slots, target: {role: primary, shard: 2, one: true}, mode: atomic, to: {role: primary, shard: 0, one: true}, slots: 0}
  - {at: 5.976s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 0}
  - {at: 6.051s, action: failover, target: {node: 0}, mode: takeover}
  - {at: 6.051s, for: 703ms, fault: partition, between: [{node: 0}, {node: 4}, {node: 5}]}
  - {at: 6.096s, for: 402ms, fault: clock-skew, target: {node: 4}, drift: -1s, mode: monotonic}
  - {at: 6.325s, for: 402ms, fault: pause, target: {node: 4}}
  - {at: 6.337s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 0}
  - {at: 6.412s, for: 9.104s, fault: kill, target: {node: 4}}
  - {at: 6.425s, for: 1.107s, fault: kill, target: {role: primary, shard: 2, one: true}, with_sync_conf: false}
  - {at: 6.457s, for: 543ms, fault: pause, target: {node: 8}}
  - {at: 6.83s, action: command, target: {node: 5}, command: CONFIG SET repl-diskless-sync 'no'}
  - {at: 6.934s, action: failover, target: {node: 9}, mode: takeover}
  - {at: 6.934s, for: 87ms, fault: partition, between: [{node: 2}, {node: 8}, {node: 9}]}
  - {at: 7.021s, for: 107ms, fault: partition, between: [{node: 2}, {node: 8}, {node: 9}]}
  - {at: 7.128s, for: 94ms, fault: partition, target: {node: 8-9}}
expect:
  - {invariant: sync_progress}
