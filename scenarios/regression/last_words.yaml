# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Voter 2 reports primary 1 while it is partitioned from replica 4, and then dies. Its
# kernel keeps retransmitting, and the report arrives about 12s later. Valkey and Redis treat it as
# new for another 2 T.
#
# T = 3s. Reports from a voter that has not answered a ping for T do not count.
#
# On a real kernel with Valkey 9.1.2, 6 nodes, T = 3 s, a firewall: in 2 of 3 runs, FAIL was
# declared 12 s after the reporter had died.
#
# Fails with: silent-links-stay
version: 1
name: last_words
about: A report that a dead voter's kernel delivers late does not count.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 3s}
duration: 100s
timeline:
  - {at: 7s, for: 10s, fault: partition, between: [{node: 1}, {node: 2}]}
  # A longer partition would let TCP keepalive close the connection.
  - {at: 13s, for: 8s, fault: partition, between: [{node: 4}, {node: 2}]}
  - {at: 14.9s, for: 15s, fault: kill, target: {node: 2}}
  - {at: 19s, for: 11s, fault: kill, target: {node: 1}}
  # The same again, timed for the faster failure detection of Gossamer's rules.
  - {at: 51.3s, for: 20s, fault: kill, target: {shard: 1, role: primary}}
  - {at: 53s, for: 1.9s, fault: partition, target: {shard: 2, role: primary}}
  - {at: 53s, for: 8s, fault: partition, between: [{shard: 1}, {shard: 2}]}
  - {at: 54.9s, for: 15s, fault: kill, target: {shard: 2, role: primary}}
expect:
  - {state: ok, by: end}
  - {invariant: all}
