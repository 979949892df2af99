# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Primary 0 restarts while it is partitioned from primary 2, which all other nodes reach.
#
# Valkey 8.1 and 9.1 count the voters only when the restart delay of 2s is over, and until then take
# the quorum to be 1. With T = 1s, node 0 alone declares the healthy primary FAIL.
#
# Fails with: fail-alone
version: 1
name: quorum_after_restart
about: A primary that has just restarted needs a quorum to declare FAIL.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
duration: 25s
timeline:
  - {at: 5s, for: 100ms, fault: kill, target: {node: 0}}
  - {at: 5s, for: 3s, fault: partition, between: [{node: 0}, {node: 2}]}
expect:
  - {event: promoted, never: true}
  - {state: ok, by: end}
  - {invariant: all}
