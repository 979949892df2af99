# A key expires between the last save and SHUTDOWN NOSAVE, so the RDB file still has it.
version: 1
name: expiration_before_nosave
seed: 35002202
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
network: {latency: 5ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, server: {data-plane-stall-timeout: 500, key-load-delay: 30000, min-sync-replicas: 1, no-appendfsync-on-rewrite: yes, save: 1 1, sync-replica-timeout: 300, sync-replication: yes}, socket_buffer: 1024, mixed: {clients: 5, rate: 60, tags: 6}}
duration: 59s
timeline:
  - {at: 4.93s, fault: host-loss, target: {node: 3}}
  - {at: 6.345s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 6.345s, for: 99ms, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 6.444s, for: 110ms, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 6.554s, for: 1.926s, fault: partition, target: {node: 3}}
  - {at: 8.48s, for: 31ms, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 9.302s, action: command, target: {role: primary, shard: 0, one: true}, command: CLUSTER SYNC DISABLE}
  - {at: 9.318s, action: command, target: {role: primary, shard: 0, one: true}, command: CLUSTER SYNC ENABLE}
  - {at: 9.598s, action: migrate-slots, target: {role: primary, shard: 2, one: true}, mode: atomic, to: {role: primary, shard: 0, one: true}, slots: 11116}
  - {at: 12.004s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 116}
  - {at: 12.49s, action: failover, target: {role: replica, shard: 1, one: true}, mode: force}
  - {at: 16.892s, for: 1.11s, fault: loss, between: [{node: 4}, {node: 0}], direction: from, probability: 80%}
  - {at: 16.926s, action: command, target: {role: primary, shard: 2, one: true}, command: CLUSTER SYNC DISABLE}
  - {at: 16.967s, action: command, target: {role: primary, shard: 2, one: true}, command: CLUSTER SYNC ENABLE}
  - {at: 19.949s, for: 5.732s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 22.843s, for: 423ms, fault: partition, target: {count: 2}, mode: bus}
  - {at: 24.34s, for: 1.444s, fault: stall, target: {node: 5}, mode: bus}
  - {at: 25.58s, for: 4.728s, fault: partition, between: [{node: 2}, {node: 0-1}]}
  - {at: 25.593s, for: 4.128s, fault: partition, between: [{node: 1}, {node: [0, 2-5]}]}
  - {at: 25.606s, for: 8.464s, fault: partition, between: [{node: [0-1, 3]}, {node: [2, 4-5]}], mode: bus}
  - {at: 27.41s, action: command, target: {node: 4}, command: SHUTDOWN NOSAVE NOW}
  - {at: 30.044s, action: restart, target: {node: 4}}
expect:
  - {invariant: restored_data}
