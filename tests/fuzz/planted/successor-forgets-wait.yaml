version: 1
name: fuzz_247
about: 'one_writer: node 3 serves 5461 slots for which node 0, which it replaced, still accepts writes'
seed: 249
rules: {base: gossamer, bugs: successor-forgets-wait}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 10s}
duration: 246s
timeline:
  - {at: 49s, for: 20s, fault: partition, between: [{node: 0}, {node: 1-2}]}
  - {at: [49s, 79s], when: election-started, for: 6s, fault: partition, target: {node: 0}}
  - {at: [49s, 79s], when: promoted, for: 1s, fault: kill, target: {triggered: true}}
expect:
  - {invariant: one_writer}
