version: 1
name: forced_successor_lost
about: 'kept_writes: the write to key:57 at 10613 ms is lost, although a copy existed'
seed: 21009365
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 2s}
disk: {fsync: 200ms}
replication: {lag: 500ms}
workload: {clients: 1, rate: 10, keys: 100, reads: 30%, persistence: none}
duration: 99s
timeline:
  - {at: 200ms, for: 8.4s, fault: shutdown, target: {role: primary}}
  - {at: [11s, 17s], when: state-changed, for: 2s, fault: shutdown, target: {node: 1}, shutdown_on_sigterm: failover}
  - {at: 12.9s, fault: host-loss, target: {zone: c}}
expect:
  - {invariant: kept_writes}
