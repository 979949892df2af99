# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The disk of primary 1 is full, which it notices when a change of its configuration makes it save.
# It cannot vote, so it hands over to its replica after T / 2. When primary 0 dies later, a majority
# can still vote.
#
# Fails with: full-disk-stays-primary
version: 1
name: full_disk_hands_over
about: A primary that cannot save nodes.conf hands over to its replica.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 3s}
duration: 50s
timeline:
  - {at: 10s, fault: disk-full, target: {node: 1}}
  - {at: 11s, action: config-set, target: {node: 1}, config: {cluster-migration-barrier: 2}}
  - {at: 20s, fault: kill, target: {node: 0}}
expect:
  - {state: served, within: 5s, after: 20s}
  - {invariant: all}
