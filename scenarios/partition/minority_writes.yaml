# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards, with 1 MB/s of writes per primary. Primary 0 is isolated. Its clients
# keep writing until it notices that it is in a minority, and those writes are lost when it becomes
# a replica of its successor. A shorter T loses less.
#
# T = 5s. After T to 1.5 T, it suspects three of the other four primaries and reports
# cluster_state:fail. It reports ok again as a replica. With cluster-require-full-coverage off, no
# other node reports fail, so there are two state changes in total.
#
# Fails with: minority-serves
version: 1
name: minority_writes
about: A primary in a minority stops serving by itself, after T to 1.5 T.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s, cluster-require-full-coverage: false}
replication: {write_rate: 1MB/s}
duration: 180s
timeline:
  - {at: 60s, for: 60s, fault: partition, target: {node: 0}}
expect:
  - {event: state-changed, min: 2, max: 2}
  - {event: election-won, min: 1, max: 1}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
