# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# As provisional_voter.yaml, with a longer partition, during which both old primaries restart.
#
# T = 5s. Node 0 finds the fence against node 2 in nodes.conf, so the two are no quorum.
#
# Fails with: fences-not-saved
version: 1
name: bound_voter_restarts
about: A vote still binds after the voter has restarted.
seed: 2225
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 5s, cluster-data-check-timeout: 15s, cluster-require-full-coverage: false}}
disk: {fsync: 200ms}
duration: 100s
timeline:
  - {at: 20s, for: 10s, fault: kill, target: {node: 2}}
  - {at: 25.7s, for: 50s, fault: partition, between: [{node: [0, 2]}, {node: [1, 3-5]}]}
  - {at: 40s, for: 1s, fault: kill, target: {node: [0, 2]}}
expect:
  - {metric: failovers-judged, min: 2}
  - {state: served, by: end}
  - {invariant: all}
