# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A hundred and twenty nodes at rest, with a ping interval of whole seconds, which puts the pings of
# the releases in step.
#
# T = 6s. The limit is 30 messages a second and node.
#
# Fails with: pings-in-waves
version: 1
name: calm_without_waves
about: Pings that leave a few at a time make most others needless.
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
