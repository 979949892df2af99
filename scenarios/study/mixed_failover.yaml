# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-cell: old=valkey_9_1,loss=kill,new=90
# A cluster of 100 nodes that is migrating from Valkey to Gossamer loses a tenth of its primaries.
# `new` is the percentage of nodes that already use Gossamer's rules.
#
#   gossamer-sim sweep scenarios/study/mixed_failover.yaml --end-when-covered
version: 1
name: mixed_failover
about: Time until all slots are served again while old and new nodes are mixed.
seeds: 1..100
matrix:
  old:
    valkey_8_0: {rules: valkey-8.0}
    valkey_9_1: {rules: valkey-9.1}
  loss: [kill, host-loss]
  new:
    0: {}
    1: {cluster: {nodes: [{target: {percent: 1%}, rules: gossamer}]}}
    10: {cluster: {nodes: [{target: {percent: 10%}, rules: gossamer}]}}
    50: {cluster: {nodes: [{target: {percent: 50%}, rules: gossamer}]}}
    90: {cluster: {nodes: [{target: {percent: 90%}, rules: gossamer}]}}
network:
  latency: {p50: 300us, p99: 2ms}
cluster:
  shards: 50
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 200s
timeline:
  - {at: [30s, 37.5s], fault: "${loss}", target: {role: primary, percent: 10%}}
expect:
  - {state: covered, by: end}
  - {event: fail-set, about: live, never: true}
