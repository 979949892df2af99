version: 1
name: fuzz_47
about: 'sync_rules: node 3: a primary proposes a committee of which no majority responds'
seed: 47
rules: {base: gossamer, bugs: sync-seats-without-majority}
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-allow-replica-migration: false, cluster-blacklist-ttl: 5s, cluster-link-sendbuf-limit: 1048576B, cluster-manual-failover-timeout: 1s, cluster-message-gossip-perc: 100, cluster-migration-barrier: 0, cluster-node-timeout: 1s, cluster-replica-validity-factor: 3}
network: {loss: 0.1%, vanished_address: refuse}
disk: {fsync: 20ms}
replication: {lag: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: all, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, key-load-delay: 30000, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 1}, mixed: {clients: 4, rate: 10, tags: 6}}
duration: 62s
timeline:
  - {at: 4s, during: ops, delay: 12.515s, action: failover, target: {node: 3}, mode: takeover}
  - {at: 4s, during: ops, delay: 12.515s, for: 108ms, fault: partition, target: {node: 1}}
  - {at: 4s, during: ops, delay: 12.623s, for: 1.291s, fault: partition, target: {node: 1}}
  - {at: 4s, during: ops, delay: 13.914s, for: 3.968s, fault: partition, target: {node: 3}}
  - {at: 4s, during: ops, delay: 14.238s, for: 9.184s, fault: delay, between: [{node: 2-3}, {node: 0-1}], latency: 5ms}
  - {at: 4s, procedure: ops, action: add-node, replicas: 1}
  - {at: 4s, procedure: ops, action: wait, target: {node: 4-5}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: 0-5}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 2}, slots: 8192-12287}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-5}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: add-node, replicas: 1}
  - {at: 4s, procedure: ops, action: wait, target: {node: 6-7}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 20s}
expect:
  - {invariant: sync_rules}
