version: 1
name: fuzz_131
about: 'kept_writes: a write is lost after a change of the slot''s owner; node 1 acknowledged it for key:3 at 8.499 s, and node 2 lacked it in the final read'
seed: 131
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-blacklist-ttl: 5s, cluster-node-timeout: 1s, cluster-replica-validity-factor: 0}
network: {latency: [200us, 40ms]}
disk: {fsync: 200ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-everysec, min_replicas_to_write: 1, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, no-appendfsync-on-rewrite: yes, repl-diskless-sync-delay: 1}, mixed: {clients: 5, rate: 10, tags: 2}}
duration: 46s
timeline:
  - {at: 4s, procedure: ops, action: wait, target: {node: [2, 5]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: host-loss, target: {node: [2, 5]}}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: [0-1, 3-4]}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: forget, target: {node: [0-1, 3-4]}, to: {node: 2}, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: forget, target: {node: [0-1, 3-4]}, to: {node: 5}, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 1}, command: CLUSTER ADDSLOTSRANGE 10923 16383, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0-1, 3-4]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 14s, action: restart, target: {node: [2, 5]}}
expect:
  - {invariant: kept_writes}
