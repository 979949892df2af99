# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary loses power and is replaced. It returns and repeats its last suspicion, about a primary
# that a minority of the voters now cannot reach. It is no longer a voter, so its report must not
# complete the quorum for FAIL.
#
# On a real kernel with Valkey 8.0 and 9.1.2, 6 nodes, T = 3 s: with the suspicion written into
# nodes.conf and two primaries paused, one of three voters was enough for FAIL.
#
# Fails with: former-voters-count
version: 1
name: former_voter
about: A former primary's last suspicions do not count toward a quorum.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 15s}
duration: 500s
timeline:
  - {at: 169s, for: 26s, fault: partition, between: [{node: 0}, {node: 1}]}
  # Valkey saves a suspicion only along with another change.
  - {at: 190.5s, action: config-set, target: {node: 1}, config: {cluster-announce-hostname: one}}
  - {at: 191s, for: 50.6s, fault: kill, target: {zone: b}}
  - {at: 197s, action: failover, target: {node: 5}}
  - {at: 221s, for: 50s, fault: partition, between: [{zone: a}, {zone: [b, c]}]}
expect:
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
