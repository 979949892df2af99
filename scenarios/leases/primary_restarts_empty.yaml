# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes with clients that WAIT for one replica. A primary without persistence is killed and is
# back after 1s, long before it would be replaced.
#
# It rejects clients and its replica, learns that the replica is ahead, and asks it to take over.
#
# Fails with: restart-unchecked
version: 1
name: primary_restarts_empty
about: A primary that restarts without data hands over to its replica.
seed: 1
cluster: {shards: 3, replicas_per_shard: 1}
workload: {rate: 1000, reads: 50%, keys: 100000, persistence: none, wait: 1}
duration: 90s
timeline:
  - {at: 60s, for: 1s, fault: kill, target: {node: 0}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: failovers-judged, min: 1}
  - {metric: failovers-excused, max: 0}
  - {state: ok, by: end}
  - {invariant: all}
