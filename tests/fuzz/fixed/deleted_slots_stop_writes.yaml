version: 1
name: fuzz_1001248
about: 'sync_progress: a shard that could serve acknowledges no writes; slot 2592 of an unknown node since 4.762 s, and nothing has changed since 4.000 s: node 0 says "no replica is in sync, so there can be no failover"'
seed: 1001251
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, timeout: 500ms, refresh_every: 500ms, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: sets}}
duration: 29s
timeline:
  - {at: 4s, procedure: ops, action: wait, target: {node: 0-2}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 0-2}, command: CLUSTER DELSLOTSRANGE 5461 8191}
expect:
  - {invariant: sync_progress}
