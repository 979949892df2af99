# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-cell: nodes=30,rules=gossamer
# Capacity planning by cluster size: the traffic and CPU time of the idle cluster bus, the time per
# node of a rolling upgrade (two shards are restarted), and the time to replace a primary whose
# machine is lost. Both rule sets use the measured CPU costs of gossamer-server.
#
#   gossamer-sim sweep scenarios/study/scale.yaml --end-when-covered --figure rest_cpu_percent_node \
#     --figure rest_messages_per_s_node --figure rest_bytes_per_s_node --figure restart_per_node --figure covered
version: 1
name: scale
about: Idle bus load, rolling upgrade time and failover time, from 30 to 1000 nodes.
seeds: 1..5
matrix:
  nodes:
    30: {cluster: {shards: 15}}
    100: {cluster: {shards: 50}}
    250: {cluster: {shards: 125}}
    500: {cluster: {shards: 250}}
    1000: {cluster: {shards: 500}}
  rules:
    valkey: {rules: valkey-9.2}
    gossamer: {rules: gossamer}
cpu: gossamer
network:
  latency: {p50: 300us, p99: 2ms}
cluster:
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 180s
timeline:
  - {at: 45s, action: rolling-restart, target: {shard: [0, 1]}}
  - {at: [75s, 82.5s], fault: host-loss, target: {shard: 2, role: primary}}
expect:
  - {state: covered, by: end}
  - {event: fail-set, about: live, never: true}
