# Two shards with one replica each. An atomic slot migration moves keys of databases 0 and 1, while clients
# write to the target's own keys in database 0.
#
# A target on Valkey 9.1 forwards the SELECT commands of the import to its replicas, but assumes that they
# are still in the database of its own last write. Its next writes then go to the wrong database there.
#
# On a real kernel, the replica of Valkey 9.1.2 had such a write in database 1 instead of 0 in 3 of 3 runs,
# although WAIT had counted it. The write was in database 0 if the import had no other database.
#
# Binaries violate: replica_data
version: 1
name: import_mixes_databases
about: After a slot import, the target's own writes reach the same database on its replica.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload:
  clients: 2
  rate: 100
  keys: 10
  mixed: {tags: 1, rate: 10, commands: [strings], databases: 2}
duration: 4s
timeline:
  - {at: 2s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-5000}
expect:
  - {invariant: all}
