version: 1
name: packet_loss_at_the_end
about: 'sync_progress: a shard that could serve acknowledges no writes; slot 13670 of node 3 since 62.820 s, and nothing has changed since 30.043 s: node 3 says "fewer replicas are in sync than min-sync-replicas asks for"'
seed: 9102565
cpu: redis-7
cluster:
  shards: 2
  replicas_per_shard: 1
  zones: [a, b]
  hosts: [host-0, host-1, host-2, host-3]
  config: {cluster-allow-replica-migration: false, cluster-node-timeout: 1s, cluster-require-full-coverage: false}
network: {latency: [200us, 40ms], between_zones: {latency: 1ms}, loss: 2%}
disk: {fsync: 20ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: none, server: {data-plane-stall-timeout: 500, min-sync-replicas: 1, repl-diskless-sync: no, sync-reads: confirmed, sync-replica-timeout: 300, sync-replication: yes, sync-witnesses: 2}, mixed: {clients: 4, rate: 10, tags: 6}}
duration: 63s
timeline:
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 0}, command: CLUSTER SYNC DISABLE, until: sync-off, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 2]}, until: sync-off, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 1}, command: CLUSTER SYNC DISABLE, until: sync-off, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: sync-off, timeout: 20s}
  - {at: 4s, procedure: ops, action: edit-config, target: {all: true}, server: {sync-replication: no}}
  - {at: 4s, procedure: ops, action: rolling-restart, target: {node: 2}, down: 200ms}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 2]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: rolling-restart, target: {node: 3}, down: 200ms}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: failover, target: {node: 2}, until: primary, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 500ms, action: wait, target: {node: [0, 2]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 2]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: rolling-restart, target: {node: 0}, down: 200ms}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 2]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: failover, target: {node: 3}, until: primary, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 500ms, action: wait, target: {node: [1, 3]}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: rolling-restart, target: {node: 1}, down: 200ms}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 0}, command: CLUSTER SYNC ENABLE, until: sync-ready, timeout: 20s}
  - {at: [4s, 6s], during: ops, when: save, for: 1.61s, fault: host-loss, target: {node: [1, 3]}}
  - {at: [4s, 6s], during: ops, when: slots-changed, delay: 251ms, for: 107ms, fault: host-loss, target: {node: [1, 3]}}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 1}, command: CLUSTER SYNC ENABLE, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 2]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: edit-config, target: {all: true}, server: {sync-replication: yes}}
  - {at: 4s, procedure: ops, action: command, target: {node: 0-3}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 0}, mode: atomic, to: {role: primary, shard: 1}, slots: 0-8191}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-3}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 1-3}, to: {node: 0}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 0}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: 1-3}, until: seats-moved, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: running, timeout: 20s}
  - {at: 4s, during: ops, delay: 289ms, action: failover, target: {role: replica, shard: 0, one: true}, mode: takeover}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 2}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 3]}, until: seats-moved, timeout: 20s}
  - {at: 4s, during: ops, delay: 83ms, for: 5.621s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 4s, during: ops, delay: 5.929s, for: 5.714s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: [4s, 7s], during: ops, when: term-won, delay: 27ms, action: migrate-slots, target: {role: primary, shard: 1, one: true}, mode: atomic, to: {role: primary, shard: 0, one: true}, slots: 11000}
expect:
  - {invariant: sync_progress}
