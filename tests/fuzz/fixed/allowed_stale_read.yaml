version: 1
name: allowed_stale_read
about: 'linearizable: a key has changed between two commands; `GETDEL {3560}:text` on node 4 at 12.868 s found "v179" in {3560}:text, but `GET {3560}:text` on node 0 at 12.294 s left "v79............................................................."'
seed: 9106126
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-allow-reads-when-down: true, cluster-node-timeout: 1s}
network: {latency: [200us, 40ms], between_zones: {latency: 30ms}}
disk: {fsync: 200ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, server: {save: 1 1}, mixed: {clients: 1, rate: 20, tags: 1, commands: strings}}
duration: 19s
timeline:
  - {at: 5s, fault: disk-full, target: {node: 0}}
  - {at: 7.6s, for: 2s, fault: delay, between: [{node: 2}, {node: 0}], latency: [1ms, 1s]}
  - {at: 8s, action: failover, target: {node: 4}}
  - {at: 8.3s, for: 1s, fault: partition, target: {node: 1}}
  - {at: 9s, action: failover, target: {node: 1}}
  - {at: 10s, for: 1ms, fault: partition, between: [{node: 4}, {node: 0}]}
  - {at: 10s, for: 1ms, fault: partition, between: [{node: 1}, {node: 3}]}
  - {at: 10s, action: failover, target: {node: 4}}
  - {at: 10s, action: failover, target: {node: 1}}
  - {at: 10s, for: 1ms, fault: partition, between: [{node: 1}, {node: 4}]}
  - {at: 11s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 11s, for: 1s, fault: partition, target: {node: 0}}
  - {at: 12s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 1, one: true}, slots: 0}
expect:
  - {invariant: linearizable}
