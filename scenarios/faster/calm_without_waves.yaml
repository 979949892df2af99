# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# 120 idle nodes with a ping interval of whole seconds, which synchronizes the pings of Valkey and
# Redis into waves.
#
# T = 6s. The limit is 30 messages per second per node.
#
# Fails with: pings-in-waves
version: 1
name: calm_without_waves
about: Paced pings make most other pings unnecessary.
seed: 1
cluster:
  shards: 60
  replicas_per_shard: 1
  config: {cluster-node-timeout: 6s}
duration: 40s
expect:
  - {metric: messages, max: 144000}
  - {event: pfail-set, never: true}
  - {invariant: all}
