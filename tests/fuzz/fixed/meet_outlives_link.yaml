version: 1
name: meet_outlives_link
about: 'needed_changes: node 0 admits node 3 without a MEET'
seed: 9301066
cluster:
  shards: 4
  replicas_per_shard: 2
  zones: [a, b]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
network: {latency: 5ms, between_zones: {latency: 1ms}}
disk: {fsync: 200ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, value_size: 20000, timeout: 500ms, refresh_every: 500ms, persistence: none, server: {auto-aof-rewrite-min-size: 64kb, client-output-buffer-limit: replica 256kb 128kb 1, data-plane-stall-timeout: 500, key-load-delay: 30000, maxmemory-policy: allkeys-random, repl-diskless-load: flush-before-load, repl-diskless-sync: no, shutdown-timeout: 1, sync-replication: yes}, mixed: {clients: 5, rate: 60, tags: 6, commands: [strings, hashes, sets, sorted-sets, transactions, scan]}}
duration: 58s
timeline:
  - {at: 4.937s, for: 1.848s, fault: partition, between: [{node: 0}, {node: 4}, {node: 5}]}
  - {at: 6.785s, action: failover, target: {node: 4}, mode: force}
  - {at: 6.785s, for: 296ms, fault: partition, target: {node: [0, 5]}}
  - {at: 7.081s, for: 829ms, fault: partition, between: [{node: 0}, {node: 4}, {node: 5}]}
  - {at: 7.91s, action: failover, target: {node: 0}, mode: force}
  - {at: 7.91s, for: 670ms, fault: partition, between: [{node: 0}, {node: 4}, {node: 5}]}
  - {at: 9.121s, for: 914ms, fault: kill, target: {role: primary, shard: 0, one: true}}
  - {at: 9.25s, for: 7.648s, fault: disk-full, target: {node: 0}}
  - {at: 9.885s, for: 3.388s, fault: partition, target: {node: 4-5}}
  - {at: 13.273s, for: 87ms, fault: partition, target: {node: 4-5}}
  - {at: 13.36s, for: 1.74s, fault: partition, target: {node: [0, 4]}}
  - {at: 15.1s, action: failover, target: {node: 5}, mode: takeover}
  - {at: 15.1s, for: 3.508s, fault: partition, target: {node: [0, 4]}}
  - {at: 15.557s, for: 3.648s, fault: partition, target: {node: [3, 11]}}
  - {at: 16.835s, for: 13ms, fault: host-loss, target: {node: 0}}
  - {at: [18.925s, 21.925s], when: state-changed, delay: 1.149s, for: 553ms, fault: stall, target: {node: 1}}
  - {at: [19.045s, 22.045s], when: term-won, delay: 719ms, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 19.205s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 19.205s, for: 95ms, fault: partition, target: {node: 10-11}}
  - {at: 19.3s, action: failover, target: {node: 11}, mode: takeover}
  - {at: 19.3s, for: 3.24s, fault: partition, target: {node: [3, 10]}}
  - {at: 19.465s, for: 1.237s, fault: kill, target: {node: 3}, with_disk: false}
  - {at: 19.648s, action: failover, target: {role: replica, shard: 0, one: true}, mode: force}
  - {at: 19.979s, for: 3.8s, fault: partition, target: {node: [3, 11]}}
  - {at: 23.779s, for: 3.78s, fault: partition, target: {node: [3, 10]}}
  - {at: 27.559s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 27.559s, for: 869ms, fault: partition, between: [{node: 3}, {node: 10}, {node: 11}]}
  - {at: 28.551s, for: 454ms, fault: partition, between: [{node: 0}, {node: 4}, {node: 5}]}
  - {at: [29.247s, 32.247s], when: config-epoch-changed, delay: 486ms, for: 946ms, fault: delay, target: {all: true}, shape: bridge, latency: [1ms, 1s]}
  - {at: [30.157s, 33.157s], when: pfail-set, delay: 789ms, action: failover, target: {role: replica, shard: 0, one: true}, mode: takeover}
expect:
  - {invariant: needed_changes}
