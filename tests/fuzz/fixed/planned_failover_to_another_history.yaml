version: 1
name: planned_failover_to_another_history
about: 'kept_writes: a write is lost after a planned failover; node 0 acknowledged it for key:0 at 11.287 s, and node 3 lacked it at 12.296 s'
seed: 1600000102
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, server: {repl-diskless-sync-delay: 1}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 18s
timeline:
  - {at: 4s, for: 100ms, fault: host-loss, target: {node: 0}}
  - {at: 4s, for: 100ms, fault: host-loss, target: {node: 3}}
  - {at: 4s, for: 7s, fault: host-loss, target: {node: 4}}
  - {at: 12s, action: failover, target: {role: replica, shard: 0, one: true}}
expect:
  - {invariant: kept_writes}
