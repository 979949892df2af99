# Two shards without replicas. Clients send transactions, some with scripts, during the snapshot of an
# atomic slot migration.
#
# A script that may use several slots resets the slot of its caller, to keep it out of the statistics of
# slots. Valkey selects the writes that it forwards to the target by that same field. The rest of the
# transaction is thus acknowledged and not forwarded, and the source deletes its keys at the end.
#
# On a real kernel, Valkey 9.1.2, 9.2.2 and the development branch each lost the SET of MULTI, EVAL, SET,
# EXEC. They kept a SET before the EVAL, and one after a script that begins with #!lua.
#
# Binaries violate: linearizable
version: 1
name: export_skips_after_script
about: A write that follows a script in a transaction reaches the target of a slot migration.
seed: 3
cluster:
  shards: 2
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload:
  clients: 1
  rate: 10
  keys: 4
  server: {rdb-key-save-delay: 200000}
  mixed: {clients: 2, tags: 1, rate: 100, commands: [lists, strings, transactions]}
duration: 4s
timeline:
  - {at: 1s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-8000}
expect:
  - {invariant: all}
