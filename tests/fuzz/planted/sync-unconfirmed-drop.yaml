version: 1
name: after_disable_and_enable
about: 'sync_rules: node 8: a seat has stored an unconfirmed record that none of its copies has sent'
seed: 8
rules: {base: gossamer, bugs: sync-unconfirmed-drop}
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, timeout: 500ms, refresh_every: 500ms, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 26s
timeline:
  - {at: 3s, action: command, target: {node: [0, 1, 2]}, command: CLUSTER SYNC DISABLE}
  - {at: 6s, action: command, target: {node: [0, 1, 2]}, command: CLUSTER SYNC ENABLE}
  - {at: 17s, fault: host-loss, target: {zone: c}}
  - {at: 18s, for: 2s, fault: partition, between: [{node: 8}, {node: 1}]}
expect:
  - {invariant: sync_rules}
