version: 1
name: promoted_while_mode_unknown
about: 'owned_keys: node 4: a serving primary keeps keys of slot 116, which belongs to another node'
seed: 8002063
cluster:
  shards: 4
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
disk: {fsync: 200ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, server: {data-plane-stall-timeout: 500}, mixed: {clients: 1, rate: 1, tags: 6, commands: strings}}
duration: 36s
timeline:
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 7}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 6}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 3}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 0}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 5}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 1}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, during: ops, delay: 241ms, for: 2.3s, fault: disk-stall, target: {node: 3}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 4}, config: {repl-ping-replica-period: 1s}}
  - {at: 4s, procedure: ops, delay: 300ms, action: config-set, target: {node: 2}, config: {repl-ping-replica-period: 1s}}
  - {at: [4s, 7s], during: ops, when: fail-cleared, action: migrate-slots, target: {role: primary, shard: 0, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 116}
  - {at: 4s, procedure: ops, action: edit-config, target: {all: true}, server: {sync-replication: yes}}
  - {at: 4s, procedure: ops, action: command, target: {node: 3}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 2}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
  - {at: 4s, during: ops, for: 4s, fault: partition, target: {node: 0}}
  - {at: 4s, procedure: ops, action: command, target: {node: 4}, command: CONFIG SET sync-replication yes, until: accepted, timeout: 20s}
expect:
  - {invariant: owned_keys}
