version: 1
name: fuzz_17
about: 'restored_data: after a power loss, the append-only file of node 0 has data that are older than promised; {3560}:queue is list [v6, v7, v10, v12, v15, v20, v21, v29, v31, v34, v35, v37, v39, v45, v46, v ... 9, v110, v111, v114, v116, v120, v121, v123, v124, v127, v128, v130, v131, v132] instead of nothing, despite an fsync that ended at 12.115 s'
seed: 17
rules: {base: gossamer, bugs: migrate-not-replicated}
cluster:
  shards: 5
  replicas_per_shard: 0
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s}
network: {loss: 0.1%}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-everysec, server: {auto-aof-rewrite-min-size: 4kb, client-output-buffer-limit: replica 256kb 128kb 1, data-plane-stall-timeout: 500, rdb-key-save-delay: 20000}, mixed: {clients: 3, rate: 20, tags: 1, commands: [sorted-sets, transactions, blocking, wait, replica-reads, scan]}}
duration: 36s
timeline:
  - {at: 7.24s, action: rolling-restart, target: {shard: 4}}
  - {at: 11.69s, for: 540ms, fault: duplicate, between: [{node: 4}, {node: 0-3}], direction: to, probability: 5%, burst: 300ms}
  - {at: 12.113s, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 2}, slots: 0}
  - {at: 12.288s, action: command, target: {node: 0}, command: CLIENT KILL TYPE normal}
  - {at: 16.597s, action: command, target: {node: 1}, command: CLIENT KILL TYPE replica}
  - {at: 16.68s, for: 1.27s, fault: pause, target: {node: 1}}
  - {at: 18.851s, action: command, target: {node: 0}, command: BGSAVE}
  - {at: 18.885s, for: 75ms, fault: host-loss, target: {node: 0}}
  - {at: 18.93s, for: 1.89s, fault: partition, between: [{node: 2}, {node: 3}]}
  - {at: 19.144s, action: command, target: {node: 0}, command: CLIENT KILL TYPE replica}
  - {at: 20.66s, for: 8.32s, fault: host-loss, target: {zone: a}}
  - {at: 26.02s, for: 930ms, fault: duplicate, target: {node: 3}, probability: 80%, burst: 300ms}
  - {at: 29.17s, for: 430ms, fault: blackhole, between: [{node: 0}, {node: 3-4}]}
  - {at: 29.178s, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 4}, slots: 0}
expect:
  - {invariant: restored_data}
