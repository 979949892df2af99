# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes in thirty shards. A primary is killed, and each voter notifies its replica as soon as
# it suspects the primary.
#
# T = 15s. All suspect it within two crons after that, and the replica has its quorum.
#
# Fails with: suspicions-untold
version: 1
name: told_at_once
about: FAIL follows the suspicions without waiting for heartbeats.
seed: 1
cluster:
  shards: 30
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 70s
timeline:
  - {at: 40s, fault: kill, target: {node: 0}}
expect:
  - {metric: fail-known.max, max: 15.25s}
  - {invariant: all}
