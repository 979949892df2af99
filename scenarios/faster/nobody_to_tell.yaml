# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two hundred primaries without replicas, of which one is killed. Its shard has no other member to
# collect the reports, and with T = 30s heartbeats are rare.
#
# Starting T / 8 after the suspicion, one node polls all voters in each T / 8. The limit allows
# three times as long.
#
# Fails with: no-poll
version: 1
name: nobody_to_tell
about: The voters are polled about a suspect that has no replica.
seed: 3
cluster:
  shards: 200
  replicas_per_shard: 0
  config: {cluster-node-timeout: 30s}
duration: 110s
timeline:
  - {at: 60s, fault: kill, target: {node: 0}}
expect:
  - {metric: fail.max, max: 45s}
  - {invariant: all}
