version: 1
name: first_lease_ends_failover_pause
about: 'kept_writes: a write is lost after a planned failover; node 4 acknowledged it for key:0 at 7.364 s, and node 3 lacked it at 13.840 s'
seed: 9102609
cluster:
  shards: 3
  replicas_per_shard: 2
  hosts: [host-0, host-1, host-2, host-3, host-4]
  config: {cluster-node-timeout: 1s}
network: {latency: [200us, 40ms]}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-always, mixed: {clients: 5, rate: 10, tags: 2}}
duration: 52s
timeline:
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 4}, config: {cluster-node-timeout: 3s}}
  - {at: 4s, during: ops, delay: 229ms, for: 4.668s, fault: kill, target: {node: 2}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 0}, config: {cluster-node-timeout: 3s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 6}, config: {cluster-node-timeout: 3s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 5}, config: {cluster-node-timeout: 3s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 1}, config: {cluster-node-timeout: 3s}}
  - {at: 4s, during: ops, for: 105ms, fault: partition, target: {node: 2}}
  - {at: 4s, during: ops, delay: 42ms, for: 17ms, fault: kill, target: {node: 2}}
  - {at: [4s, 6s], during: ops, when: save, for: 5.962s, fault: kill, target: {node: [2, 7-8]}}
  - {at: 4s, during: ops, delay: 1.669s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 4s, during: ops, delay: 3.169s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 8}, config: {cluster-node-timeout: 3s}}
  - {at: [4s, 6s], during: ops, when: slots-changed, for: 4.096s, fault: host-loss, target: {node: [2, 7-8]}}
  - {at: 4s, during: ops, delay: 1.5s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 4s, during: ops, delay: 3s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: [4s, 7s], during: ops, when: config-epoch-changed, delay: 60ms, for: 379ms, fault: stall, target: {node: 2}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 2}, config: {cluster-node-timeout: 3s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 3}, config: {cluster-node-timeout: 3s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 7}, config: {cluster-node-timeout: 3s}}
expect:
  - {invariant: kept_writes}
