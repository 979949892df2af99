# Node 0 returns after its successor has given a slot away. Losing that last slot demotes it, and it continues by a partial sync.
version: 1
name: demoted_keeps_keys
seed: 53000415
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-allow-replica-migration: false, cluster-node-timeout: 1s}
network: {latency: [200us, 40ms]}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, server: {save: 1 1}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 42s
timeline:
  - {at: 4s, fault: pause, target: {zone: a}}
  - {at: [22s, 25s], when: snapshot, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 1, one: true}, slots: 0}
  - {at: 35s, for: 1s, fault: kill, target: {node: 0}}
expect:
  - {invariant: replica_data}
