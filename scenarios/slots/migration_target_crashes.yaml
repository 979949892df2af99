# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 1 is killed when its claim to the slots of an atomic migration is in nodes.conf but has not
# been sent. Node 0 finds that it is gone, and serves the slots again. Node 1 announces the
# claim when it restarts, so node 0 needs a higher epoch by then.
#
# Fails with: late-claim-stands
version: 1
name: migration_target_crashes
about: The source of a migration outbids a claim that the target saved but never sent.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 30s}
workload: {clients: 10, rate: 100, keys: 300, persistence: none}
duration: 110s
timeline:
  - {at: 60s, for: 3s, fault: disk-stall, target: {node: 1}}
  - {at: 61s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0-4000}
  # The last writes to its own slots reach its replica meanwhile.
  - {at: 61.9s, for: 200ms, fault: pause, target: {node: 1}}
  - {at: 62s, for: 18s, fault: kill, target: {node: 1}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
