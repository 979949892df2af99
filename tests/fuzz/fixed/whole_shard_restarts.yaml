version: 1
name: fuzz_103310
about: 'kept_writes: a restarted primary cannot recover from replicas that restart at the same instant'
seed: 103310
cluster:
  shards: 3
  replicas_per_shard: 2
  start: cold
  zones: [a, b]
  config: {cluster-node-timeout: 5s, cluster-replica-no-failover: true}
network: {latency: {p50: 300us, p99: 2ms}, between_zones: {latency: 1ms}}
disk: {fsync: 20ms}
workload: {clients: 10, rate: 50, keys: 100, reads: 30%, persistence: none}
duration: 186s
timeline:
  - {at: 27.604s, fault: disk-full, target: {node: 6}}
  - {at: 64.085s, action: restart, target: {shard: 0}}
  - {at: 101.39s, for: 9.89s, fault: pause, target: {role: primary, shard: 2, one: true}}
expect:
  - {invariant: kept_writes}
