version: 1
name: two_primaries_end_the_mode
about: 'sync_rules: node 1: a seat has forgotten a record that it had saved'
seed: 9200382
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
disk: {fsync: 20ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, timeout: 500ms, refresh_every: 500ms, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 27s
timeline:
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 0}, command: CLUSTER SYNC DISABLE, until: sync-off, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3]}, until: sync-off, timeout: 20s}
  - {at: 4s, during: ops, delay: 48ms, for: 2s, fault: partition, target: {node: 1}}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 1}, command: CLUSTER SYNC DISABLE, until: sync-off, timeout: 20s}
expect:
  - {invariant: sync_rules}
