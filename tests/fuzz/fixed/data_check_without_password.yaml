version: 1
name: fuzz_101035
about: 'kept_writes: a primary with a wrong primaryauth cannot recover from its replicas'
seed: 101035
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-allow-replica-migration: false, cluster-link-sendbuf-limit: 65536B, cluster-node-timeout: 1s, cluster-replica-no-failover: true, cluster-replica-validity-factor: 3}
  nodes:
    - {target: {node: 8}, never_synced: true}
network: {loss: 2%}
workload: {clients: 10, rate: 50, keys: 100, reads: 30%, persistence: none}
duration: 55s
timeline:
  - {at: 10.007s, for: 11ms, fault: partition, between: [{node: 2}, {node: 7}, {node: 8}]}
  - {at: 10.018s, for: 496ms, fault: partition, target: {node: [2, 7]}}
  - {at: 10.514s, action: failover, target: {node: 8}}
  - {at: 10.514s, for: 8ms, fault: partition, between: [{node: 2}, {node: 7}, {node: 8}]}
  - {at: 10.522s, action: failover, target: {node: 8}, mode: force}
  - {at: 10.522s, for: 411ms, fault: partition, target: {node: [2, 7]}}
  - {at: 10.67s, for: 4.528s, fault: host-loss, target: {node: 1}}
  - {at: 10.786s, for: 9.296s, fault: host-loss, target: {role: primary, shard: 0, one: true}}
  - {at: 13.082s, fault: kill, target: {role: primary, one: true}}
expect:
  - {invariant: kept_writes}
