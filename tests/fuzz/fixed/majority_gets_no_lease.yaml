version: 1
name: majority_gets_no_lease
about: 'progress: a sound node does not serve: no-lease; node 0; node 0 and node 5 are a connected majority of the primaries, and nothing has changed since 71.100 s'
seed: 1600001264
cluster:
  shards: 3
  replicas_per_shard: 1
  start: cold
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
network: {latency: [100us, 125ms]}
duration: 105s
timeline:
  - {at: 10s, for: 2s, fault: partition, between: [{node: 0}, {node: 1-2}]}
  - {at: [10s, 13s], when: election-started, for: 2s, fault: partition, between: [{node: 0}, {node: 3}]}
  - {at: 10.545s, action: address-change, target: {node: 1}}
  - {at: 13s, fault: pause, target: {zone: c}}
  - {at: 29s, fault: host-loss, target: {zone: b}}
  - {at: 71s, for: 100ms, fault: host-loss, target: {role: primary}}
expect:
  - {invariant: progress}
