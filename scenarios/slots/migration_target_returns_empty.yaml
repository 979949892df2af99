# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 1 is killed when its claim to the slots of an atomic migration is saved but not sent. It is
# replaced, and restarts empty before the source would have timed out.
#
# T = 2s. Node 0 outbids the claim within a second of the crash, and so keeps the keys.
#
# Fails with: late-claim-stands
version: 1
name: migration_target_returns_empty
about: A replaced target does not claim migrated slots when it returns without data.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
workload: {clients: 10, rate: 20, keys: 300, persistence: none}
duration: 70s
timeline:
  - {at: 20s, for: 3s, fault: disk-stall, target: {node: 1}}
  - {at: 21s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-4000}
  - {at: 22s, for: 3s, fault: kill, target: {node: 1}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {state: served, by: end}
  - {invariant: all}
