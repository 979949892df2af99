version: 1
name: lease_without_term
about: 'one_writer: node 5 serves 5461 slots for which node 2, which it replaced, still accepts writes'
seed: 9102403
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, timeout: 500ms, refresh_every: 500ms, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: sets}}
duration: 25s
timeline:
  - {at: 8s, for: 100ms, fault: host-loss, target: {node: 0}}
  - {at: 11s, for: 4s, fault: partition, between: [{node: [1, 3, 5]}, {node: [0, 2, 4]}]}
expect:
  - {invariant: one_writer}
