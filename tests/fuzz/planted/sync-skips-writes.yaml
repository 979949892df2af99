version: 1
name: fuzz_2
about: 'replica_data: node 3 differs from node 0 at offset 20035; {3560}:text is nothing instead of "v7"'
seed: 2
rules: {base: gossamer, bugs: sync-skips-writes}
cpu: {preset: gossamer, scale: 10, cores_per_machine: 2, nodes_per_machine: 8}
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-node-timeout: 2s, cluster-replica-validity-factor: 0}
disk: {fsync: 200ms}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, value_size: 20000, persistence: aof-no, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, rdb-key-save-delay: 20000, repl-backlog-size: 16kb, repl-timeout: 2, shutdown-timeout: 0}, mixed: {clients: 3, rate: 20, tags: 1, commands: [strings, lists, hashes, expiry, replica-reads]}}
duration: 23s
timeline:
  - {at: 6.73s, fault: kill, target: {node: 0}}
  - {at: 6.732s, for: 4.169s, fault: kill, target: {node: 3}}
  - {at: 6.853s, for: 207ms, fault: stall, target: {node: 2}, mode: bus}
  - {at: 6.86s, for: 2.18s, fault: disk-full, target: {node: 2}}
  - {at: 6.86s, for: 1.87s, fault: kill, target: {node: 2}}
  - {at: 6.863s, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 2}, slots: 0}
  - {at: 6.948s, for: 1.093s, fault: stall, target: {node: 0}, mode: bus}
  - {at: 6.95s, for: 3.34s, fault: disk-full, target: {node: 4}}
  - {at: 7.03s, action: restart, target: {node: 4}}
  - {at: 7.06s, for: 2.25s, fault: kill, target: {node: 5}}
  - {at: 7.1s, for: 170ms, fault: disk-full, target: {node: 4}}
  - {at: 7.266s, for: 2.566s, fault: disk-full, target: {node: 4}}
  - {at: 7.36s, action: restart, target: {node: 4}}
  - {at: 9.89s, for: 8ms, fault: kill, target: {node: 3}}
  - {at: 9.895s, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 2}, slots: 0}
expect:
  - {invariant: replica_data}
