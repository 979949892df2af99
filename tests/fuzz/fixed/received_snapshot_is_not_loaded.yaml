version: 1
name: fuzz_207
about: 'restored_data: the RDB file of node 3 has data that the node never had; against its last data, {3560}:text is "7v308" instead of "v168"'
seed: 207
cpu: {preset: gossamer, scale: 10, cores_per_machine: 2, nodes_per_machine: 8}
cluster:
  shards: 3
  replicas_per_shard: 1
  hosts: [host-0, host-1, host-2, host-3, host-4]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
network: {latency: {p50: 300us, p99: 2ms}, vanished_address: refuse}
disk: {fsync: 200ms}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: none, server: {auto-aof-rewrite-min-size: 4kb, data-plane-stall-timeout: 500, min-sync-replicas: 1, sync-replica-timeout: 300, sync-replication: yes}, mixed: {clients: 5, rate: 60, tags: 1}}
duration: 25s
timeline:
  - {at: 1s, fault: clock-skew, target: {node: 4}, drift: 4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 5}, drift: -4.9ms, mode: monotonic}
  - {at: 4.21s, for: 881ms, fault: partition, target: {node: 3}}
  - {at: 6.843s, for: 1.701s, fault: partition, target: {node: 0}}
  - {at: 8.544s, for: 4.412s, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 12.956s, for: 2.175s, fault: partition, target: {node: 3}}
  - {at: 13.189s, for: 87ms, fault: partition, target: {role: primary, shard: 1, one: true}, mode: bus}
  - {at: 14.974s, for: 1.559s, fault: disk-error, target: {count: 2}, probability: 1%}
  - {at: 16.532s, for: 2.276s, fault: kill, target: {count: 2}}
expect:
  - {invariant: restored_data}
