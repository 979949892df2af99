version: 1
name: paused_before_first_cron
about: 'one_writer: a primary that is paused before its first cron has a lease without an end'
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 1s}
duration: 10s
timeline:
  - {at: 1ms, fault: pause, target: {node: 1}}
expect:
  - {invariant: one_writer}
