version: 1
name: fuzz_900234
about: 'operation_progress: a procedure does not finish in a calm cluster: node 0: NOREPLICAS Not enough good replicas to write.; command primaries of shard 0 (to primaries of shard 2, CLUSTER SETSLOT 1 MIGRATING) until accepted'
seed: 900234
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
network: {latency: 5ms, between_zones: {latency: 1ms}}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: aof-always, server: {maxmemory-policy: allkeys-random, repl-backlog-size: 16kb}, mixed: {clients: 4, rate: 10, tags: 1}}
duration: 43s
timeline:
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 2}, to: {role: primary, shard: 0}, command: CLUSTER SETSLOT 0 IMPORTING, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 0}, to: {role: primary, shard: 2}, command: CLUSTER SETSLOT 0 MIGRATING, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: 0-8}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 2}, slots: 0}
  - {at: 4s, procedure: ops, delay: 1s, action: wait, target: {node: 0-8}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3-4]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 4}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: host-loss, target: {node: 4}}
  - {at: 4s, procedure: ops, delay: 382ms, action: wait, target: {node: 4}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: add-node, to_shard: 0}
  - {at: 4s, procedure: ops, action: wait, target: {node: 9}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: [0-3, 5-9]}, to: {node: 4}, command: CLUSTER CANREMOVE, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: remove-node, target: {node: 4}, mode: atomic, reset_first: true}
  - {at: 4s, procedure: ops, action: wait, target: {node: [0, 3, 9]}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 2}, to: {role: primary, shard: 0}, command: CLUSTER SETSLOT 1 IMPORTING, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 0}, to: {role: primary, shard: 2}, command: CLUSTER SETSLOT 1 MIGRATING, until: accepted, timeout: 20s}
expect:
  - {invariant: operation_progress}
