# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The disks of the primaries stall while they rewrite their append-only files and give up a save.
# None of that holds up a client.
#
# Fails with: rewrite-waits-for-disk
version: 1
name: rewrite_on_stalled_disk
about: Clients do not wait for a stalled disk during a rewrite or a cancelled save.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 4, rate: 50, keys: 30, reads: 30%, persistence: aof-everysec}
duration: 16s
timeline:
  - {at: 4s, for: 3s, fault: disk-stall, target: {role: primary}}
  - {at: 4100ms, action: command, target: {role: primary}, command: BGSAVE}
  - {at: 4500ms, action: command, target: {role: primary}, command: BGSAVE CANCEL}
  - {at: 5s, action: command, target: {role: primary}, command: BGREWRITEAOF}
  - {at: 7001ms, for: 3s, fault: disk-stall, target: {role: primary}}
expect:
  - {metric: client-latency.max, max: 100ms}
  - {metric: client-lost-writes, max: 0}
  - {invariant: all}
