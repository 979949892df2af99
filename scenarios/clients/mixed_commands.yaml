# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Clients use every data type, transactions, scripts, expiry and blocking commands on a few hot
# keys. Meanwhile, an operator rewrites the append-only files and migrates slots with both methods,
# a data thread stalls until its node is replaced, and a machine loses power. The report's line
# "cases judged" shows how many cases each history checker verified.
#
# Fails with: watch-ignored
version: 1
name: mixed_commands
about: Clients of all data types see consistent keys through migrations, a failover and a power loss.
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload:
  clients: 2
  rate: 20
  keys: 100
  persistence: aof-everysec
  mixed: {clients: 4, rate: 100, tags: 3}
duration: 40s
timeline:
  - {at: 4s, action: command, target: {role: primary}, command: BGREWRITEAOF}
  - {at: 5s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0}
  - {at: 7s, action: migrate-slots, target: {node: 1}, to: {node: 2}, slots: 5500}
  - {at: 9s, action: command, target: {node: 2}, command: CLIENT PAUSE 300 WRITE}
  - {at: 11s, for: 14s, fault: stall, mode: data, target: {node: 1}}
  - {at: 28s, for: 500ms, fault: host-loss, target: {node: 2}}
expect:
  - {event: promoted, min: 1}
  - {state: covered, by: end}
  - {invariant: all}
