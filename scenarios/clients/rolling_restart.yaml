# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# All six nodes are restarted in turn while an application uses them. Each primary fails over to its
# replica first. Writes pause briefly and requests are redirected, but none fails or is lost.
#
# Fails with: no-demotion
version: 1
name: rolling_restart
about: An application does not notice a rolling restart.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
workload: {library: ioredis, clients: 20, rate: 500}
duration: 120s
timeline:
  - {at: 30s, action: rolling-restart, target: {all: true}}
expect:
  - {metric: client-errors, max: 0}
  - {metric: client-lost-writes, max: 0}
  - {metric: client-latency.max, max: 1s}
  - {state: converged, by: end}
  - {invariant: all}
