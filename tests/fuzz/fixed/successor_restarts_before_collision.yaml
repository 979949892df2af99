# Node 4 is elected in the epoch that its primary has not announced yet, and restarts. It must still win the tie.
version: 1
name: successor_restarts_before_collision
about: 'one_writer: node 1 serves 5462 slots again without an election, after node 4 replaced it and served them'
seed: 34005922
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 21s
timeline:
  - {at: 5s, for: 7s, fault: disk-stall, target: {node: 1}}
  - {at: 5s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 1, one: true}, slots: 0}
  - {at: 12s, for: 2s, fault: host-loss, target: {node: 4}}
expect:
  - {invariant: one_writer}
