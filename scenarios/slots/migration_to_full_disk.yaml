# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 1 cannot save its claim to the slots of an atomic migration. Node 0 waits 11 s for the claim
# and then serves the slots again. The claim must not arrive when the disk works again, as node 0
# would delete what it has acknowledged since.
#
# Fails with: late-claim-stands
version: 1
name: migration_to_full_disk
about: The target of a migration withdraws a claim that it cannot save.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 30s}
workload: {clients: 10, rate: 100, keys: 300, persistence: none}
duration: 95s
timeline:
  - {at: 60s, for: 20s, fault: disk-full, target: {node: 1}}
  - {at: 61s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-4000}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
