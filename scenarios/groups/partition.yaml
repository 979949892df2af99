# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Clients on the primary's side go on writing to it. When the partition ends, it becomes a replica,
# and those writes are lost. The run fails; partition_min_replicas.yaml limits the loss.
version: 2
name: partition
about: A primary is cut off with some of its clients, and two primaries take writes.
sentinel: {replicas: 2, quorum: 2, config: {down-after-milliseconds: 5000, failover-timeout: 10000}}
workload:
  clients: 3
  rate: 60
  keys: 100
  beside: {all: true}
duration: 55s
timeline:
  - {at: 5s, for: 25s, fault: partition, target: {role: primary}}
expect:
  - {metric: two-primaries, max: 1s}
