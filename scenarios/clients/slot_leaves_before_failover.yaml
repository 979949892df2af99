# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A slot leaves a shard while the replication link is down, so the replica misses the deletion of
# its keys. Then the primary dies. The promoted replica has to delete those keys itself; otherwise
# SCAN lists them, and deleted keys come back if the slot returns.
#
# Fails with: departed-keys-stay
version: 1
name: slot_leaves_before_failover
about: A promoted replica deletes the keys of a slot that has left its shard.
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload:
  clients: 1
  rate: 10
  keys: 30
  mixed: {clients: 2, rate: 20, tags: 1, commands: [strings]}
duration: 15s
timeline:
  - {at: 4s, action: command, target: {node: 3}, command: CONFIG SET primaryauth wrong}
  - {at: 4100ms, action: command, target: {node: 3}, command: CLIENT KILL TYPE primary}
  - {at: 5s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0}
  - {at: 6s, fault: kill, target: {node: 0}}
expect:
  - {event: promoted, min: 1}
  - {invariant: all}
