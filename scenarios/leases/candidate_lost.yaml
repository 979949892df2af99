# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with slow disks. A replica requests votes for a plain CLUSTER FAILOVER, and its machine
# is lost before they arrive.
#
# T = 5s. The votes fence the primary. After the failover's timeout of 5s, both other voters re-
# elect it, which takes three fsyncs.
#
# Fails with: no-reelection
version: 1
name: candidate_lost
about: A primary is re-elected when its replica is lost in the middle of an election.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 5s, cluster-require-full-coverage: false}}
disk: {fsync: 200ms}
duration: 100s
timeline:
  - {at: 20s, action: failover, target: {node: 3}}
  - {at: 20.3s, fault: host-loss, target: {node: 3}}
expect:
  - {event: reelected, min: 1, max: 1}
  - {state: served, within: 2s, after: 25s}
  - {state: served, by: end}
  - {invariant: all}
