version: 1
name: replica_missed_its_drop
about: 'sync_progress: a shard that could serve acknowledges no writes'
seed: 21014246
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: expiry}}
duration: 35s
timeline:
  - {at: 4s, fault: partition, target: {one: true}}
  - {at: 7s, for: 1ms, fault: delay, between: [{node: 3}, {node: 0}], latency: 1s}
  - {at: 7s, for: 2s, fault: delay, target: {all: true}, shape: bridge, latency: 2s}
  - {at: 8s, action: command, target: {node: 3}, command: CONFIG SET sync-witnesses 5}
  - {at: 9s, for: 2s, fault: host-loss, target: {role: primary, count: 2}, with_sync_conf: false}
expect:
  - {invariant: sync_progress}
