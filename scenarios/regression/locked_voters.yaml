# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes during an upgrade: the primaries are Valkey 8.0's, which vote for a shard once in 2 T.
# One of them dies, and two of its replicas get one vote each.
#
# T = 1s. Candidates that retried immediately would find the two voters available at different
# times, forever. Here they wait 4 T, as in Valkey, until both are available.
#
# Fails with: locked-voters-asked
version: 1
name: locked_voters
about: Candidates wait until Valkey 8.0 voters can vote for their shard again.
seed: 4004348
cluster:
  shards: 3
  replicas_per_shard: 3
  config: {cluster-node-timeout: 1s}
  nodes:
    - {target: {role: primary}, rules: valkey-8.0}
disk: {fsync: 200ms}
duration: 94s
timeline:
  - {at: 20s, for: 3s, fault: partition, between: [{node: 0}, {node: 2}]}
  - {at: 22s, fault: kill, target: {node: 1}}
expect:
  - {event: vote-refused, min: 1}
  - {state: ok, within: 12s, after: 22s}
  - {state: converged, by: end}
