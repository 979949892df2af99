# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary is killed and restarts immediately, as under a service manager, before it can be
# replaced. It loads its last RDB snapshot, but no save point has been reached yet: a third of 100
# writes per second stays below 10,000 in 60s, and 300s have not passed. Its replica syncs from it
# and loses its own data too. A restart after the node timeout, or `persistence: all`, keeps the
# writes. When the primary later dies permanently, the replica serves what is left.
#
# That is how Valkey and Redis behave, and Gossamer with cluster-data-check-timeout 0. For its
# default see leases/primary_restarts_empty.yaml.
#
# T = 15s: FAIL comes within 1.7 T = 25.5s, the election 2 D + 0.5s = 1.5s.
#
# Fails with: fail-alone
version: 1
name: quick_restart
about: A primary that restarts before it is replaced brings back stale data.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s, cluster-data-check-timeout: 0s}
workload: {clients: 20, rate: 500}
duration: 180s
timeline:
  - {at: 60s, for: 1s, fault: kill, target: {node: 0}}
  - {at: 100s, fault: kill, target: {node: 0}}
expect:
  - {metric: client-lost-writes, min: 1500}
  - {event: promoted, min: 1, max: 1}
  - {state: covered, within: 27s, after: 100s}
  - {invariant: all}
