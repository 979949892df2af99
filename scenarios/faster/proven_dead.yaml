# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with cluster-dead-node-timeout set to two seconds. One primary is killed. Later, another
# is paused for 10s, and its kernel keeps accepting connections.
#
# The first is replaced after 2s and three cron ticks. The second gets the full T = 15s.
#
# Fails with: refusal-ignored
version: 1
name: proven_dead
about: With cluster-dead-node-timeout a killed primary is replaced long before T.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s, cluster-dead-node-timeout: 2s}
duration: 90s
timeline:
  - {at: 40s, fault: kill, target: {node: 0}}
  - {at: 60s, for: 10s, fault: pause, target: {node: 1}}
expect:
  - {state: covered, within: 2.3s, after: 40s}
  - {event: promoted, min: 1, max: 1}
  - {invariant: all}
