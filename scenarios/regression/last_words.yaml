# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Voter 2 reports primary 1 while it is partitioned from replica 4, and then dies. Its
# kernel keeps retransmitting, and the report arrives 11s later. Valkey and Redis treat it as new
# for another 2 T.
#
# T = 2s. Reports from a voter that has not answered a ping for T do not count.
#
# Fails with: silent-links-stay
version: 1
name: last_words
about: A report that a dead voter's kernel delivers late does not count.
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
