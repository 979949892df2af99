# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes whose operator says that two seconds of refused connections prove a death. One primary is
# killed; later another one stands still for 10s, and its kernel refuses nothing.
#
# The first is replaced after 2s and three crons. The second has all of T = 15s.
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
