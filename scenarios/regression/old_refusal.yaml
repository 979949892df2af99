# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. A primary is shut down and comes back. Votes against it take up to 2s, as does learning
# that it refuses connections. Meanwhile a voter gives it a lease.
#
# T = 2s. The votes report such grants and fence the primary, so the successor need not rely on
# the refusal.
#
# Fails with: old-refusal-trusted
version: 1
name: old_refusal
about: A successor allows for a predecessor that has restarted since it refused a connection.
seed: 246
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 2s, cluster-ping-interval: 500ms}
network: {between_zones: {latency: 1ms}}
disk: {fsync: 200ms}
duration: 110s
timeline:
  - {at: 24.2s, for: 2.91s, fault: shutdown, target: {role: primary, one: true}}
  - {at: 25s, for: 4s, fault: reorder, between: [{node: 2}, {node: 1}], latency: 400ms, probability: 30%}
  - {at: 26s, for: 1ms, fault: slice, between: [{node: 4}, {node: 2}], latency: 1ms, size: 300}
  - {at: 26.6s, for: 2s, fault: reorder, target: {all: true}, shape: bridge, latency: 2s, probability: 80%}
expect:
  - {state: ok, by: end}
  - {invariant: all}
