# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Fifteen nodes in five shards of three, 100ms apart, under Valkey 9.0 rules. A primary dies, and
# both of its replicas have the same data. Only one may request votes at first: with equal offsets,
# the smaller node ID ranks first, and the other replica waits 2 D longer, by which time the
# winner's claim has arrived.
#
# T = 15s, D = 500ms, the one-way latency is L = 100ms. FAIL comes within 1.7 T = 25.5s. The first
# replica starts within 2 D, request, votes and claim take 3 L = 0.3s; the other one waits for at
# least D - L = 0.4s more, whatever the random delay. Ticks 0.5s: 1.7 T + 2 D + 2 L + 0.5s = 27.2s.
#
# Fails with: V-762
version: 1
name: far_siblings
about: Only one of two distant replicas with equal data requests votes.
seed: 1
rules: valkey-9.0
cluster:
  shards: 5
  replicas_per_shard: 2
  config: {cluster-node-timeout: 15s}
network:
  latency: 100ms
duration: 180s
timeline:
  - {at: 60s, fault: kill, target: {shard: 0, role: primary}}
expect:
  - {metric: elections, min: 1, max: 1}
  - {state: covered, within: 27.2s, after: 60s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
