# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes in three shards of three, written to all the time. While the network is worked on,
# replicas may not fail over (cluster-replica-no-failover). Primary 0 is cut off, called FAIL, and
# back again. A minute later its machine is replaced by an empty one, which answers under another
# name: FAIL at once.
#
# A replica tells with its heartbeats whether its primary has failed. When all replicas say so, they
# have also told each other how far their data go, and the best one asks for votes without waiting.
# A replica that goes on saying so since the first time makes its sibling start at once with offsets
# from before the second one: each takes itself for the best one, and both ask in the same epoch.
#
# T = 5s. The cut lasts 3 T, and FAIL comes within 1.7 T. It ends 2 T after it came, and a ping is
# due T/2 later: by 41.5s. Failovers are allowed again at 60s.
#
# Fails with: V-4533
version: 1
name: old_alarm
about: Replicas that once saw their primary fail still wait for each other's news the next time.
seed: 46
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 5s, cluster-replica-no-failover: true}
replication: {write_rate: 1MB/s}
duration: 180s
timeline:
  - {at: 20s, for: 15s, fault: partition, target: {node: 0}}
  - {at: 60s, action: config-set, target: {all: true}, config: {cluster-replica-no-failover: false}}
  - {at: 100s, for: 1s, fault: host-loss, target: {node: 0}, with_disk: false}
expect:
  - {event: election-started, min: 1, max: 1}
  - {event: promoted, min: 1, max: 1}
  - {state: covered, by: end}
  - {state: converged, by: end}
  - {invariant: all}
