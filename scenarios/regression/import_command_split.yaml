# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two shards with one replica each. The socket buffers are so small that the first command of an atomic
# slot migration, CLUSTER SYNCSLOTS ESTABLISH, reaches the target in two pieces.
#
# A target on Valkey 9.1 has discarded the first piece by then, and forwards only the rest to its replicas.
# They log a protocol error and apply nothing more until the link times out and a full sync follows.
#
# On a real kernel, Valkey 9.1.2 did so in 3 of 3 runs through a proxy that split the command, and in 4 of 4
# without a proxy, when the command had 1200 slot ranges. In a longer run, the replica reported its link
# as up and lacked the imported keys for 60 s.
#
# Binaries violate: no_alarm
version: 1
name: import_command_split
about: The replica of a migration's target can follow an import whose first command arrives in pieces.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 2, rate: 20, keys: 10, socket_buffer: 128}
duration: 4s
timeline:
  - {at: 2s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-5000}
expect:
  - {invariant: all}
