version: 1
name: fuzz_1001016
about: 'restored_data: node 9 has started with a key of another node''s slot; it is {7182}:text'
seed: 1001016
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, persistence: aof-always, mixed: {clients: 1, rate: 1, tags: 3, commands: strings}}
duration: 37s
timeline:
  - {at: 4s, procedure: ops, action: add-node, replicas: 1}
  - {at: 4s, procedure: ops, action: wait, target: {node: 9-10}, until: link-up, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: 0-10}, until: cluster-ok, timeout: 20s}
  - {at: [4s, 6s], during: ops, when: save, for: 6s, fault: host-loss, target: {node: 9}}
  - {at: 4s, procedure: ops, action: migrate-slots, target: {role: primary, shard: 1}, mode: atomic, to: {role: primary, shard: 3}, slots: 5461-8191}
expect:
  - {invariant: restored_data}
