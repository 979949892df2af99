# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary is partitioned from the other nodes, but not from its clients. It accepts writes until
# it notices that it has no majority, and they are lost when it returns as a replica of its
# successor. min-replicas-to-write bounds the loss: the primary rejects writes once its replica has
# been silent for a second.
#
# Of 500 requests per second, half are writes, and a third of those go to this node: 83 per second.
# They are accepted for 1s, and for up to 1s more because the lag is counted in whole seconds.
#
# Fails with: minority-serves
version: 1
name: cut_off_primary
about: min-replicas-to-write bounds the writes that a partitioned primary accepts and then loses.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
workload: {clients: 20, rate: 500, reads: 50%, min_replicas_to_write: 1, min_replicas_max_lag: 1s}
duration: 90s
timeline:
  - {at: 30s, for: 20s, fault: partition, target: {node: 0}}
expect:
  - {metric: client-lost-writes, min: 1, max: 180}
  - {state: covered, within: 10s, after: 30s}
  - {state: converged, by: end}
  - {invariant: all}
