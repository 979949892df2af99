# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two shards on a slow network. An atomic slot migration is canceled on its source when the target has
# taken the slots, but before the source learns of that.
#
# A source on Valkey 9.1 accepts the cancellation although it has granted the handover, and ends its pause.
# It acknowledges writes to the slots until the target's claim arrives, and then deletes their keys.
#
# On a real kernel, with the source dropping bus messages, Valkey 9.1.2 lost an acknowledged write in 3 of 3
# runs, without a warning. Without the cancellation, it lost one when the pause expired after 10 s, and
# logged that risk.
#
# Binaries violate: linearizable
version: 1
name: source_resumes_after_handover
about: Canceling a slot migration after the handover loses no acknowledged write.
seed: 1
cluster:
  shards: 2
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
network: {latency: 50ms}
workload:
  clients: 2
  rate: 20
  keys: 10
  mixed: {clients: 4, tags: 1, rate: 60, commands: [lists]}
duration: 5s
timeline:
  - {at: 2s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-5000}
  - at: [2s, 4s]
    when: slots-changed
    action: command
    target: {node: 0}
    command: CLUSTER CANCELSLOTMIGRATIONS
expect:
  - {invariant: all}
