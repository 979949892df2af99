# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 3 has a wrong primaryauth and has never synced. With cluster-replica-validity-factor 0 it
# would replace its primary and erase the shard. With if-empty, the shard waits for the primary.
# Node 4 has the same settings and has synced, so it is elected.
#
# Fails with: no-failover-ignored
version: 1
name: empty_replica_waits
about: With cluster-replica-no-failover if-empty, only a replica with data is elected.
seed: 1
rules: valkey-9.2
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s, cluster-replica-validity-factor: 0, cluster-replica-no-failover: if-empty}
  nodes:
    - {target: {node: 3}, never_synced: true}
duration: 60s
timeline:
  - {at: 15s, for: 10s, fault: kill, target: {node: 0}}
  - {at: 40s, for: 10s, fault: kill, target: {node: 1}}
expect:
  - {state: ok, by: end}
  - {metric: elections-won, min: 1, max: 1}
  - {metric: emptied-shards, max: 0}
  - {invariant: all}
