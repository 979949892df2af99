version: 1
name: fuzz_6429
about: 'linearizable: a command has missed what a client had seen; `ZADD {3560}:sorted 6 v79` on node 0 at 17.604 s found nothing in {3560}:sorted, but `ZADD {3560}:sorted 8 f1` on node 2 at 14.479 s left zset [f1=8, v43=3]'
seed: 6429
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-blacklist-ttl: 5s, cluster-node-timeout: 1s}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: aof-always, server: {sync-replication: yes, sync-witnesses: 2}, mixed: {clients: 5, rate: 10, tags: 6}}
duration: 41s
timeline:
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: host-loss, target: {node: [0, 3]}}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: [1-2, 4-5]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: forget, target: {node: [1-2, 4-5]}, to: {node: 0}, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: forget, target: {node: [1-2, 4-5]}, to: {node: 3}, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 2}, command: CLUSTER ADDSLOTSRANGE 0 5460, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1-2, 4-5]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 8s, action: restart, target: {node: [0, 3]}}
  - {at: 4s, during: ops, delay: 4ms, for: 2.24s, fault: host-loss, target: {all: true}}
expect:
  - {invariant: linearizable}
