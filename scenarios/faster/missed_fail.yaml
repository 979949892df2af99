# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Two hundred nodes. A primary is killed, and its replica is partitioned while the others agree on
# FAIL. Their connections to it are closed, so the FAIL never arrives.
#
# T = 15s. Voters repeat the notification every T / 2, so it arrives within T / 2 after the
# partition heals.
#
# Fails with: suspicions-untold
version: 1
name: missed_fail
about: A replica that missed its primary's FAIL is notified again.
seed: 1
cluster:
  shards: 100
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 110s
timeline:
  - {at: 40s, fault: kill, target: {node: 0}}
  - {at: 50s, for: 25s, fault: partition, target: {node: 100}}
  - {at: 74s, fault: reset-connection, target: {node: 100}}
expect:
  - {state: covered, within: 15s, after: 75s}
  - {invariant: all}
