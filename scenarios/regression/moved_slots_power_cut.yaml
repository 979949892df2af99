# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. An operator moves ten slots to another shard, one after the other. Three
# seconds later the machines of that shard lose their power for a while.
#
# With the first slot, the new owner takes a new epoch, which is saved with fsync. That epoch is
# then the highest, so the other slots need no new one. Redis and Valkey save those without fsync,
# and lose whatever the kernel had not flushed. The former owner no longer claims the slots and the
# new one does not know of them, so they stay unassigned.
#
# On a real kernel with Valkey 9.1.2: for five CLUSTER SETSLOT commands, the new owner replaced
# nodes.conf without any fsync. The kernel flushes it after 5 to 30 s.
#
# Fails with: slot-commands-unsynced
version: 1
name: moved_slots_power_cut
about: Slots that were moved are still served after a power cut.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 3s}
duration: 130s
timeline:
  - {at: 35s, action: migrate-slots, target: {shard: 0, role: primary}, to: {shard: 2, role: primary}, slots: 0-9}
  - {at: 38s, for: 20s, fault: host-loss, target: {shard: 2}}
expect:
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
