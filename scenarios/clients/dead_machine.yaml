# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Like primary_dies, but the machine disappears without resetting its connections. The replica
# serves the slots after a few seconds, but the application does not notice: this library has no
# timeout, so every request for these keys waits for the dead machine. That affects a third of 500
# requests per second for 60s, except in the few clients that get CLUSTERDOWN during the election
# and refresh their slot map. With `timeout: 1s`, no request is waiting at the end.
#
# Fails with: winner-without-quorum
version: 1
name: dead_machine
about: Clients without a timeout keep waiting for a lost machine after it has been replaced.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
workload: {library: ioredis, clients: 20, rate: 500}
duration: 90s
timeline:
  - {at: 30s, fault: host-loss, target: {node: 0}}
expect:
  - {metric: client-errors, max: 0}
  - {metric: client-waiting, min: 9000}
  - {state: covered, within: 10s, after: 30s}
  - {invariant: all}
