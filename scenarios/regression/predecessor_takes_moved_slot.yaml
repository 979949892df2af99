# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 4 has replaced node 1, and migrates a slot to node 0, which is cut off. No other node hears
# the new owner, so the slot is unclaimed. Then node 1 returns and claims all of its old slots.
#
# It must not get that slot. It would serve its old keys, and lose the writes when node 0 is back.
#
# Fails with: old-claims-win
version: 1
name: predecessor_takes_moved_slot
about: A replaced primary does not serve a slot that its successor has migrated away.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false, cluster-replica-no-failover: true}
  nodes:
    - {target: {node: 4}, config: {cluster-replica-no-failover: false}}
duration: 100s
timeline:
  - {at: 10s, for: 12s, fault: kill, target: {node: 1}}
  - {at: 17s, for: 15s, fault: partition, target: {node: 0}}
  - {at: 18s, action: migrate-slots, target: {node: 4}, to: {node: 0}, slots: 5461}
expect:
  - {event: promoted, min: 1, max: 1}
  - {state: served, by: end}
  - {state: converged, by: end}
  - {invariant: one_writer}
  - {invariant: all}
