# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# One node, whose clients send transactions. It loses power several times.
#
# If the append-only file ends within a command of a transaction, Redis and Valkey before 9.1.2
# truncate only that command. The next start then applies half of the transaction or, if no other
# one has followed, drops all later writes.
#
# On a real kernel, with a truncated file, Redis 8.0.6 and Valkey 8.1.1 lost the later write at the
# second start.
#
# Binaries violate: restored_data
version: 1
name: torn_transaction
about: A transaction that a power loss has torn is removed from the append-only file.
seed: 1
cluster:
  shards: 1
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload:
  clients: 2
  rate: 20
  keys: 10
  persistence: aof-no
  mixed: {clients: 2, rate: 40, tags: 1, commands: [scripts, transactions]}
duration: 22s
timeline:
  - {at: 3s, every: 4s, times: 5, for: 200ms, fault: host-loss, target: {node: 0}}
expect:
  - {invariant: all}
