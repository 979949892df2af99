# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# As partition.yaml, but the old primary refuses writes once its replicas are 2 s behind.
version: 2
name: partition_min_replicas
about: With min-replicas-to-write, a primary that is cut off loses only its first seconds.
sentinel: {replicas: 2, quorum: 2, config: {down-after-milliseconds: 5000, failover-timeout: 10000}}
workload:
  clients: 3
  rate: 60
  keys: 100
  beside: {all: true}
  min_replicas_to_write: 1
  min_replicas_max_lag: 2s
duration: 55s
timeline:
  - {at: 5s, for: 25s, fault: partition, target: {role: primary}}
expect:
  - {metric: two-primaries, max: 1s}
