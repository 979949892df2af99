# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. While node 0 is paused, a voter suspects node 2 and opens new connections to report it.
# When node 0 resumes, it accepts them after its first cron, and is partitioned from both nodes.
#
# T = 3s. The next cron also drops those reports, which would otherwise form a quorum with its own
# suspicion.
#
# Fails with: fail-alone
version: 1
name: late_backlog
about: A resumed node drops stale reports that it reads on new connections.
seed: 23223933
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 3s}
network: {between_zones: {latency: 30ms}}
duration: 159s
timeline:
  - {at: 25s, for: 26s, fault: loss, target: {shard: 1}, probability: 80%}
  - {at: 43s, for: 21s, fault: pause, target: {shard: 0}}
  - {at: 64s, for: 5s, fault: partition, between: [{node: [0, 4]}, {node: [1-3, 5]}]}
expect:
  - {state: ok, by: end}
  - {invariant: all}
