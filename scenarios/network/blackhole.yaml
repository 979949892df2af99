# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes in six shards. A firewall drops the state of one primary's connections, so they stay
# open but deliver nothing, while new ones work. Nodes do not wait for TCP to time out, which would
# take 15 minutes. They reopen a link that has not answered for T/2, which is soon enough.
#
# T = 5s. A ping is unanswered for T/2, and the new link answers immediately. A suspicion would need
# T.
#
# Fails with: no-link-reset
version: 1
name: blackhole
about: Blackholed connections are replaced before any node is suspected.
seed: 1
cluster:
  shards: 6
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 120s
timeline:
  - {at: 60s, fault: blackhole, target: {node: 0}}
expect:
  - {event: link-reset, min: 1}
  - {event: pfail-set, never: true}
  - {event: fail-set, never: true}
  - {state: ok, by: end}
