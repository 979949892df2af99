version: 1
name: voter_learned_after_restart
about: 'quorum_fail: node 4 declared node 3 FAIL when 1 of 2 primaries had suspected it, not 2'
seed: 5003429
cluster:
  shards: 2
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-blacklist-ttl: 20s, cluster-node-timeout: 2s, cluster-ping-interval: 500ms}
network: {latency: [200us, 40ms], between_zones: {latency: 30ms}}
disk: {fsync: 20ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, wait: 1, persistence: aof-always, server: {sync-reads: confirmed, sync-replica-timeout: 300, sync-replication: yes}, mixed: {clients: 4, rate: 10, tags: 6}}
duration: 82s
timeline:
  - {at: 5s, during: ops, delay: 325ms, for: 1.15s, fault: kill, target: {shard: 0}, with_sync_conf: false}
  - {at: 5s, during: ops, delay: 549ms, for: 12.2s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 5s, procedure: ops, action: copy-disk, target: {node: 0}}
  - {at: 5s, procedure: ops, action: add-node, restore: disk, copy_of: 0, to_shard: 1}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 3-4]}, until: sync-ready, timeout: 26s}
  - {at: [5s, 9s], during: ops, when: config-epoch-changed, for: 24.592s, fault: kill, target: {node: [1, 3-4]}}
  - {at: 5s, during: ops, delay: 3.207s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 5s, during: ops, delay: 6.207s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 5s, during: ops, delay: 471ms, for: 1.16s, fault: shutdown, target: {node: 3}}
  - {at: 5s, during: ops, delay: 660ms, for: 9.2s, fault: bandwidth, between: [{node: 4}, {node: 1}], rate: 8kB/s}
  - {at: 5s, during: ops, delay: 1.733s, for: 8.848s, fault: partition, target: {node: 3}}
  - {at: [5s, 11s], during: ops, when: copy-dropped, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 1, one: true}, slots: 5500}
  - {at: 5s, procedure: ops, action: failover, target: {node: 4}, until: primary, timeout: 26s}
  - {at: [5s, 9s], during: ops, when: save, for: 2.274s, fault: host-loss, target: {node: [1, 3-4]}}
  - {at: 5s, procedure: ops, delay: 500ms, action: wait, target: {node: [1, 3-4]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 3-4]}, until: sync-ready, timeout: 26s}
expect:
  - {invariant: quorum_fail}
