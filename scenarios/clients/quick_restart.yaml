# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary's process is killed and starts again at once, as service managers do it, before anybody
# has replaced it. It has what its last dump had: by Valkey's save points nothing yet, as the third
# of 100 writes a second stays below 10,000 in 60s and 300s have not gone by. Its replica follows
# it and drops what it had. A restart later than the node timeout, or `persistence: all`, keeps the
# writes. When the primary dies for good, what is left is served by the replica.
#
# That is how Valkey and Redis behave, and Gossamer with cluster-data-check-timeout 0. For its
# default see leases/primary_restarts_empty.yaml.
#
# T = 15s: FAIL within 1.7 T = 25.5s, the election 2 D + 0.5s = 1.5s.
#
# Fails with: fail-alone
version: 1
name: quick_restart
about: A primary that restarts before it is replaced brings back old data.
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
