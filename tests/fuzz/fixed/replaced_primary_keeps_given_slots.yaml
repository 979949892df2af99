version: 1
name: fuzz_1924
about: 'one_owner: a replaced primary keeps claiming slots that its shard has given away, and never rejoins it'
seed: 12
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-replica-validity-factor: 0}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: aof-always, server: {sync-replica-timeout: 3000, sync-replication: yes}, mixed: {clients: 2, rate: 10, tags: 2, commands: [strings, lists, sets, sorted-sets, streams, expiry, scripts, blocking, wait, scan]}}
duration: 78s
timeline:
  - {at: 5s, procedure: ops, action: add-node, replicas: 1}
  - {at: 5s, procedure: ops, action: wait, target: {node: 6-7}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 3s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 3}, slots: 5461-8191}
  - {at: 5s, procedure: ops, delay: 1s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: add-node, replicas: 1}
  - {at: 5s, procedure: ops, action: wait, target: {node: 8-9}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 3s, action: wait, target: {node: 0-9}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 4}, slots: 0-2729}
  - {at: 5s, procedure: ops, delay: 1s, action: wait, target: {node: 0-9}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: add-node, replicas: 1}
  - {at: 5s, procedure: ops, action: wait, target: {node: 10-11}, until: sync-ready, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 3s, action: wait, target: {node: 0-11}, until: cluster-ok, timeout: 26s}
  - {at: [5s, 9s], during: ops, when: slots-changed, for: 1.166s, fault: kill, target: {node: 10-11}}
  - {at: 5s, during: ops, delay: 606ms, for: 4.124s, fault: partition, target: {node: 10-11}}
  - {at: [5s, 9s], during: ops, when: save, for: 199ms, fault: host-loss, target: {node: 11}}
  - {at: 5s, during: ops, delay: 499ms, for: 8.2s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: [5s, 9s], during: ops, when: slots-changed, for: 8.677s, fault: partition, target: {node: 10-11}}
  - {at: 5s, during: ops, delay: 4.388s, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 5s, during: ops, delay: 7.388s, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 5s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 2}, mode: atomic, to: {role: primary, shard: 5}, slots: 10923-13652}
  - {at: 5s, procedure: ops, delay: 1s, action: wait, target: {node: 0-11}, until: cluster-ok, timeout: 26s}
expect: [{invariant: one_owner}]
