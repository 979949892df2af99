version: 1
name: fuzz_99
about: 'kept_writes: a write is lost after a planned failover; node 0 acknowledged it for key:4 at 6.213 s, and node 2 lacked it at 31.847 s'
seed: 99
cluster:
  shards: 2
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-allow-reads-when-down: true, cluster-node-timeout: 1s, cluster-ping-interval: 500ms}
network: {vanished_address: refuse}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-always, mixed: {clients: 3, rate: 10, tags: 3, commands: [strings, sorted-sets, keys, transactions, scripts, blocking, replica-reads]}}
duration: 59s
timeline:
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: shutdown, target: {node: 0}}
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: copy-disk, target: {node: 0}}
  - {at: 4s, procedure: ops, action: restart, target: {node: 0}}
  - {at: 4s, procedure: ops, delay: 4s, action: wait, target: {node: [0, 2]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 2]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: restart, target: {node: 0}, restore: disk}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 2]}, until: link-up, timeout: 20s}
expect:
  - {invariant: kept_writes}
