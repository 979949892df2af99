# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Flipped bits leave bytes behind the NUL that ends an IP address in a gossip entry. A node that
# adds this peer must ignore them, or its address differs from the same one in any later message.
version: 1
name: bytes_after_an_address
about: Bytes behind the end of a gossiped IP address are ignored.
seed: 48
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}, nodes: [{target: {node: [0, 3, 5]}, rules: gossamer}]}
workload: {clients: 2, rate: 5, keys: 30}
duration: 90s
timeline:
  - {at: 10s, for: 25s, fault: corrupt, target: {count: 3}, probability: 10%}
  - {at: 15s, for: 8s, fault: partition, target: {count: 2}}
  - {at: 20s, action: forget, target: {count: 2}, to: {node: 8}}
  - {at: 28s, action: reset, target: {role: replica, one: true}}
  - {at: 55s, for: 8s, fault: partition, target: {role: primary, one: true}}
expect: [{invariant: all}]
