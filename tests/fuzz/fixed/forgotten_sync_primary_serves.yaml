version: 1
name: fuzz_1353
about: 'linearizable: a read is stale; it began at 15572 ms, and node 3 answered without the write to key:7 that node 1 ran at 14970 ms and a client had seen at 15115 ms'
seed: 1353
cluster:
  shards: 4
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-blacklist-ttl: 5s, cluster-election-delay: 50ms, cluster-node-timeout: 2s, cluster-replica-validity-factor: 1, cluster-require-full-coverage: false}
network: {latency: [200us, 40ms], between_zones: {latency: 30ms}, vanished_address: refuse}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, wait: 1, persistence: aof-always, server: {sync-reads: confirmed, sync-replica-timeout: 300, sync-replication: yes}, mixed: {clients: 2, rate: 10, tags: 6}}
duration: 50s
timeline:
  - {at: 5s, procedure: ops, action: wait, target: {node: [3, 7]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, fault: host-loss, target: {node: [3, 7]}}
  - {at: 5s, procedure: ops, delay: 4s, action: wait, target: {node: [0-2, 4-6]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [0-2, 4-6]}, to: {node: 3}, until: accepted, timeout: 26s}
  - {at: [5s, 11s], during: ops, when: fail-set, delay: 50ms, for: 7.392s, fault: partition, between: [{node: 2}, {node: 6}]}
  - {at: 5s, procedure: ops, action: forget, target: {node: [0-2, 4-6]}, to: {node: 7}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {role: primary, shard: 1}, command: CLUSTER ADDSLOTSRANGE 12288 16383, until: accepted, timeout: 26s}
  - {at: 5s, during: ops, delay: 719ms, for: 1.088s, fault: disk-stall, target: {node: 0}}
  - {at: 5s, during: ops, delay: 1.704s, for: 1.017s, fault: host-loss, target: {node: 0}}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0-2, 4-6]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 3s, action: restart, target: {node: 3}}
expect:
  - {invariant: linearizable}
