version: 1
name: fuzz_510
about: 'restored_data: the RDB file of node 2 differs from node 2 at offset 794; {3068}:text is nothing instead of "v27............................................................."'
seed: 510
rules: {base: gossamer, bugs: unchecked-slots-move}
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-manual-failover-timeout: 1s, cluster-node-timeout: 1s}
disk: {fsync: 200ms}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: none, server: {cluster-discard-backups: 0, rdb-key-save-delay: 20000, repl-diskless-sync-delay: 1, replica-serve-stale-data: no, save: 1 1}, mixed: {clients: 4, rate: 20, tags: 3}}
duration: 18s
timeline:
  - {at: 3.349s, action: migrate-slots, target: {role: primary, shard: 2}, mode: atomic, to: {role: primary, shard: 0}, slots: 11000}
  - {at: 3.914s, for: 162ms, fault: host-loss, target: {node: 2}}
  - {at: 3.928s, for: 4.642s, fault: disk-full, target: {node: 3}}
  - {at: 3.98s, for: 7.12s, fault: disk-full, target: {count: 3}}
  - {at: 3.989s, for: 208ms, fault: disk-stall, target: {node: 2}}
  - {at: 4.218s, for: 1.791s, fault: stall, target: {node: 3}, mode: bus}
  - {at: 4.22s, for: 450ms, fault: pause, target: {role: primary, one: true}}
  - {at: 4.22s, for: 6.84s, fault: host-loss, target: {node: 3}}
expect:
  - {invariant: restored_data}
