# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Every save of nodes.conf takes longer than the 2s after which a replica asks for votes again.
#
# The time for which a request waits for its own save does not count, and the wait keeps doubling
# from one election to the next. Otherwise every vote would arrive for an outdated epoch.
#
# Fails with: V-1032
version: 1
name: votes_from_slow_disks
about: A replica is elected although every vote takes longer than its first retry.
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
  nodes:
    - {target: {node: 2}, rules: valkey-9.1}
disk: {fsync: 3500ms}
duration: 70s
timeline:
  - {at: 30s, fault: kill, target: {node: 0}}
expect:
  - {state: served, within: 30s, after: 30s}
  - {invariant: all}
