# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six primaries under the rules of 8.0. Two of them are forgotten one after the other, while they
# live. They still know each other, and are a cluster of their own; the other four agree on
# everything without them.
#
# T = 5s.
#
# Fails with: forget-without-blacklist
version: 1
name: forgotten_pair
about: Two live nodes are forgotten in turn, and the others continue without them.
seed: 1
rules: valkey-8.0
cluster:
  shards: 6
  replicas_per_shard: 0
  config: {cluster-node-timeout: 5s}
duration: 336s
timeline:
  - {at: 48s, action: forget, target: {node: 5}, to: {node: 1}}
  - {at: 188s, action: forget, target: {node: 5}, to: {node: 4}}
expect:
  - {event: node-added, never: true}
  - {state: converged, by: end}
  - {invariant: all}
