version: 1
name: exit_on_full_disk
about: "kept_writes: a synchronous primary exits on a full disk, and then refuses to serve from its intact append-only file"
cluster: {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 1s}}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-always, server: {sync-replication: yes}}
duration: 20s
timeline:
  - {at: 4s, for: 2s, fault: disk-full, target: {node: 0}}
  - {at: 7s, action: restart, target: {node: 0}}
expect: [{invariant: all}]
