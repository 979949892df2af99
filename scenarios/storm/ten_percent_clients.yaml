# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-labels: large
# ctest-timeout: 1200
# The storm of ten_percent_2000.yaml with whole servers, keys and clients. The report says which
# share of the requests failed and for how long, the latency, and the acknowledged writes lost.
#
# About a tenth of the slots have no server for the node timeout and an election. Once their
# primaries are marked FAIL, the whole cluster refuses requests until the last election is won.
# The time limit is that of ten_percent_2000.yaml.
#
# Fails with: R-2285
version: 1
name: ten_percent_clients
about: 10 % of 1998 nodes die at once while ten clients send 2000 requests per second.
seed: 42
cluster:
  shards: 666
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
workload: {library: ioredis, rate: 2000}
duration: 90s
timeline:
  - {at: 35s, fault: kill, target: {percent: 10%, of: nodes, keep_one_per_shard: true}}
expect:
  - {state: covered, within: 36s, after: 35s}
  - {metric: client-unrecovered, max: 0}
  - {metric: lost-shards, max: 0}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
