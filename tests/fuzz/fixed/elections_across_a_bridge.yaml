# Behind a bridge, replicas on the minority side must not keep the primaries of a bare majority fenced.
version: 1
name: elections_across_a_bridge
about: 'progress: a sound node does not serve: no-lease; node 30; node 2, node 3, node 5 and 13 more are a connected majority of the primaries, and nothing has changed since 22.753 s'
seed: 32011872
cluster:
  shards: 20
  replicas_per_shard: 1
  zones: [a, b, c]
  hosts: [host-0, host-1, host-2]
  config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}
network: {latency: [100us, 250ms], between_zones: {latency: 30ms}, vanished_address: refuse}
replication: {write_rate: 100kB/s, lag: 500ms}
duration: 77s
timeline:
  - {at: 12.412s, fault: partition, target: {all: true}, shape: bridge}
  - {at: 12.776s, action: config-set, target: {all: true}, config: {cluster-node-timeout: 3s}}
  - {at: 14.562s, fault: pause, target: {node: 34}}
  - {at: 15.553s, for: 7.2s, fault: partition, between: [{node: [0-2, 6-7, 9, 14, 18, 25, 32, 34, 38]}, {node: [3-5, 8, 10-13, 15-17, 19-24, 26-31, 33, 35-37, 39]}], direction: from}
  - {at: 16.287s, action: migrate-slots, target: {role: primary, shard: 7, one: true}, to: {role: primary, shard: 19, one: true}, slots: 5734-5743}
  - {at: 16.556s, fault: pause, target: {node: 7}}
expect:
  - {invariant: progress}
