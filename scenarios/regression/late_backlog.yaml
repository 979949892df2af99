# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Node 0 is stopped while a voter suspects node 2, and opens new connections to say so.
# When node 0 goes on it accepts them after its first cron, and is cut off from both.
#
# T = 3s. The next cron drops those reports too, which else would make a quorum with its own.
#
# Fails with: fail-alone
version: 1
name: late_backlog
about: A node that was stopped drops old reports that it reads on new connections.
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
