version: 1
name: fuzz_1
about: 'sync_status: node 2 says that its link is up, but does not have the data of a primary at offset 7350'
seed: 2
rules: {base: gossamer, bugs: promotion-keeps-id}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: all, server: {repl-backlog-size: 16kb}, socket_buffer: 64, mixed: {clients: 3, rate: 20, tags: 1, commands: [strings, lists, sets, keys, transactions, wait, replica-reads]}}
duration: 46s
timeline:
  - {at: 9.21s, for: 4.68s, fault: kill, target: {node: 4}}
  - {at: 9.23s, for: 69ms, fault: kill, target: {node: 3}}
  - {at: 9.51s, for: 1.661s, fault: stall, target: {node: 3}, mode: bus}
  - {at: 13.59s, for: 1.3s, fault: reorder, target: {role: primary, one: true}, latency: 400ms, probability: 30%}
  - {at: 13.595s, for: 3.516s, fault: host-loss, target: {node: 3}}
  - {at: 15.54s, action: command, target: {node: 0}, command: CONFIG SET appendonly yes}
  - {at: 15.65s, for: 500ms, fault: kill, target: {node: 2}}
  - {at: 18.82s, for: 840ms, fault: duplicate, target: {role: primary, one: true}, direction: to, probability: 80%}
  - {at: 22.153s, action: command, target: {node: 0}, command: CONFIG SET repl-timeout '2'}
  - {at: 22.244s, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 2}, slots: 0}
  - {at: 24.4s, for: 490ms, fault: partition, target: {all: true}, shape: ring}
  - {at: 29.934s, for: 2.593s, fault: stall, target: {node: 3}}
  - {at: 30.08s, for: 1.74s, fault: partition, target: {node: 2}, direction: to}
  - {at: 30.648s, action: command, target: {node: 0}, command: CLIENT PAUSE 1200 ALL}
  - {at: 31.03s, for: 8.64s, fault: reorder, target: {all: true}, shape: ring, latency: 1s, probability: 80%}
  - {at: 35.26s, for: 1.63s, fault: reorder, target: {shard: 0}, direction: to, latency: 2s, probability: 5%}
expect:
  - {invariant: sync_status}
