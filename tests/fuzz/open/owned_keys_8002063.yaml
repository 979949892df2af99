version: 1
name: fuzz_8002063
about: 'owned_keys: node 4: a serving primary keeps keys of slot 116, which belongs to another node'
seed: 8002063
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-replica-validity-factor: 0}
disk: {fsync: 200ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, server: {data-plane-stall-timeout: 500, key-load-delay: 30000}, mixed: {clients: 4, rate: 10, tags: 6}}
duration: 54s
timeline:
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 7}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 6}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 3}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 0}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 5}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 1}, config: {repl-ping-replica-period: 1s}}
  - {at: [4s, 6s], during: ops, when: slots-changed, for: 450ms, fault: kill, target: {node: 4}}
  - {at: 4s, during: ops, delay: 241ms, for: 2.288s, fault: disk-stall, target: {node: 3}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 4}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 2}, config: {repl-ping-replica-period: 1s}}
  - {at: [4s, 6s], during: ops, when: slots-changed, for: 2.078s, fault: kill, target: {node: 4}}
  - {at: [4s, 7s], during: ops, when: fail-cleared, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 116}
  - {at: 4s, procedure: ops, action: edit-config, target: {all: true}, server: {sync-replication: yes}}
  - {at: 4s, procedure: ops, action: command, target: {node: 3}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 2}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, during: ops, for: 4.24s, fault: partition, target: {node: 0}}
  - {at: 4s, during: ops, delay: 3.19s, for: 257ms, fault: host-loss, target: {node: 0}}
  - {at: [4s, 6s], during: ops, when: config-epoch-changed, for: 1.713s, fault: partition, target: {node: [0, 4]}}
  - {at: 4s, during: ops, delay: 496ms, for: 8.648s, fault: partition, between: [{node: 0}, {node: 4}]}
  - {at: 4s, procedure: ops, action: command, target: {node: 4}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 6}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 5}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 0}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 1}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 7}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 4]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [1, 5]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [2, 6]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [3, 7]}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 3}, slots: 4096-8191}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-7}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: [0-4, 6-7]}, to: {node: 5}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 5}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0-4, 6-7]}, until: seats-moved, timeout: 20s}
  - {at: 4s, during: ops, delay: 901ms, for: 97ms, fault: stall, target: {node: 2}}
  - {at: 4s, during: ops, delay: 1.657s, for: 507ms, fault: pause, target: {role: primary, shard: 1, one: true}}
  - {at: 4s, procedure: ops, action: command, target: {node: [0, 2-4, 6-7]}, to: {node: 1}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: [4s, 7s], during: ops, when: data-check-started, delay: 1.096s, for: 2.306s, fault: host-loss, target: {role: primary, shard: 2, one: true}}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 1}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 2-4, 6-7]}, until: seats-moved, timeout: 20s}
  - {at: 4s, during: ops, delay: 782ms, for: 580ms, fault: disk-stall, target: {node: 2}}
expect:
  - {invariant: owned_keys}
