# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Voter 2 reports primary 1 while replica 4 cannot hear it, and dies. Its kernel goes on
# sending, and the report arrives 11s later. The releases count it as new, for another 2 T.
#
# T = 2s. A voter that has left a ping unanswered for T has no say.
#
# Fails with: silent-links-stay
version: 1
name: last_words
about: What a dead voter's kernel delivers late is no report.
seed: 6502909
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
duration: 149s
timeline:
  - {at: 49s, for: 16s, fault: kill, target: {node: 1}}
  - {at: 51s, for: 2s, fault: partition, target: {shard: 1}}
  - {at: 53s, for: 7.9s, fault: partition, between: [{node: 4}, {node: 2}]}
  - {at: 53s, for: 16s, fault: kill, target: {node: 2}}
expect:
  - {state: ok, by: end}
  - {invariant: all}
