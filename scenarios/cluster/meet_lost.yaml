# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six new nodes meet over links with 50ms latency. At 200ms, five of them restart for a second, so
# the MEETs in flight are lost. The handshakes continue with MEETs on new connections until they are
# answered. With an ordinary PING instead, the others would reply but never add the sender.
#
# T = 15s. Connections are reopened on each cron tick: 1.1s + 0.1s + 4 * 50ms. Gossip spreads the
# rest within a few heartbeats, and all slot owners are known within 3 T = 45s.
#
# Fails with: V-461
version: 1
name: meet_lost
about: MEETs that are lost with their connections are sent again.
seed: 1
rules: valkey-8.0
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
  start: meet
network:
  latency: 50ms
duration: 120s
timeline:
  - {at: 200ms, for: 1s, fault: kill, target: {nodes: 1-5}}
expect:
  - {event: handshake-done, min: 5}
  - {state: ok, by: 45s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
