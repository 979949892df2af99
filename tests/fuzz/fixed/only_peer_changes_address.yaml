version: 1
name: only_peer_changes_address
about: 'replica_progress: a replica does not get in sync after all faults have ended; node 4 has no link to node 3'
seed: 6000786
cluster:
  shards: 3
  replicas_per_shard: 0
  hosts: [host-0, host-1, host-2, host-3]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
network: {latency: 5ms, vanished_address: refuse}
disk: {fsync: 20ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: aof-always, server: {sync-reads: confirmed, sync-replica-timeout: 3000, sync-replication: yes, sync-witnesses: 3}, mixed: {clients: 3, rate: 10, tags: 1}}
duration: 25s
timeline:
  - {at: 4s, procedure: ops, action: add-node, replicas: 1}
  - {at: 4s, during: ops, for: 929ms, fault: kill, target: {node: 3}, address: new}
  - {at: 4s, during: ops, delay: 1.419s, for: 100ms, fault: kill, target: {node: 3}}
  - {at: 4s, procedure: ops, action: wait, target: {node: 3-4}, until: sync-ready, timeout: 20s}
expect:
  - {invariant: replica_progress}
