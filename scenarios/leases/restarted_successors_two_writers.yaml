# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# As provisional_voter.yaml, with a longer partition, without full coverage, and with a restart of
# both successors.
#
# T = 5s. The old primaries stay fenced on their side, so only the successors serve.
#
# Fails with: restart-confirms-successor
version: 1
name: restarted_successors_two_writers
about: Restarting two successors does not give their shards a second writer.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 5s, cluster-require-full-coverage: false}}
seed: 2225
disk: {fsync: 200ms}
duration: 100s
timeline:
  - {at: 20s, for: 10s, fault: kill, target: {node: 2}}
  - {at: 25.7s, for: 50s, fault: partition, between: [{node: [0, 2]}, {node: [1, 3-5]}]}
  - {at: 40s, for: 1s, fault: kill, target: {node: [3, 5]}}
expect:
  - {state: served, by: end}
  - {invariant: all}
