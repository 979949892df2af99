# Two shards without replicas. An atomic slot migration moves keys of databases 0 and 1, while clients
# write to those in database 0.
#
# The snapshot of Valkey 9.1 leaves the target in the highest database that has keys in the slots, but the
# source sends the later changes as if database 0 were selected. Until it has a reason to send a SELECT,
# writes to database 0 go to that other database.
#
# On a real kernel, a SET during the snapshot of Valkey 9.1.2 ended in database 1 in 3 of 3 runs, and
# database 0 kept the old value. The write was in database 0 if the slots had no keys in another database.
#
# Binaries violate: kept_writes
version: 1
name: export_omits_select
about: A write during the snapshot of a slot migration reaches the same database on the target.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
network: {latency: 20ms}
workload:
  clients: 8
  rate: 150
  keys: 10
  mixed: {tags: 1, rate: 3, commands: [strings], databases: 2}
duration: 4s
timeline:
  - {at: 2s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-8000}
expect:
  - {invariant: all}
