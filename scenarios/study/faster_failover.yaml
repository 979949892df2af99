# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-cell: nodes=100,loss=t15_host_10,rules=gossamer
# Compares the recovery times of Gossamer and Valkey 9.2 by cluster size, node timeout, and the
# number and kind of failures. `kill` kills processes and `host` loses their machines, so
# `t15_host_10` loses the machines of 10 % of the primaries with T = 15 s.
#
#   tools/dev failover
#
# CPU costs and the network are the `reference` of storm/published_curve.yaml. The time of the
# failure is random within one ping interval. The duration allows for two lost elections.
version: 1
name: faster_failover
about: Time until all slots are served again, for Gossamer and Valkey 9.2.
seeds: 1..30
matrix:
  nodes:
    100: {cluster: {shards: 50}}
    500: {cluster: {shards: 250}}
    2000: {cluster: {shards: 1000}}
  loss:
    t15_kill_1:
      cluster: {config: {cluster-node-timeout: 15s}}
      timeline: [{at: [30s, 37.5s], fault: kill, target: {role: primary, percent: 1%}}]
    t15_kill_10:
      cluster: {config: {cluster-node-timeout: 15s}}
      timeline: [{at: [30s, 37.5s], fault: kill, target: {role: primary, percent: 10%}}]
    t15_kill_33:
      cluster: {config: {cluster-node-timeout: 15s}}
      timeline: [{at: [30s, 37.5s], fault: kill, target: {role: primary, percent: 33%}}]
    t15_host_1:
      cluster: {config: {cluster-node-timeout: 15s}}
      timeline: [{at: [30s, 37.5s], fault: host-loss, target: {role: primary, percent: 1%}}]
    t15_host_10:
      cluster: {config: {cluster-node-timeout: 15s}}
      timeline: [{at: [30s, 37.5s], fault: host-loss, target: {role: primary, percent: 10%}}]
    t15_host_33:
      cluster: {config: {cluster-node-timeout: 15s}}
      timeline: [{at: [30s, 37.5s], fault: host-loss, target: {role: primary, percent: 33%}}]
    t5_kill_1:
      cluster: {config: {cluster-node-timeout: 5s}}
      timeline: [{at: [10s, 12.5s], fault: kill, target: {role: primary, percent: 1%}}]
    t5_kill_10:
      cluster: {config: {cluster-node-timeout: 5s}}
      timeline: [{at: [10s, 12.5s], fault: kill, target: {role: primary, percent: 10%}}]
    t5_kill_33:
      cluster: {config: {cluster-node-timeout: 5s}}
      timeline: [{at: [10s, 12.5s], fault: kill, target: {role: primary, percent: 33%}}]
    t5_host_1:
      cluster: {config: {cluster-node-timeout: 5s}}
      timeline: [{at: [10s, 12.5s], fault: host-loss, target: {role: primary, percent: 1%}}]
    t5_host_10:
      cluster: {config: {cluster-node-timeout: 5s}}
      timeline: [{at: [10s, 12.5s], fault: host-loss, target: {role: primary, percent: 10%}}]
    t5_host_33:
      cluster: {config: {cluster-node-timeout: 5s}}
      timeline: [{at: [10s, 12.5s], fault: host-loss, target: {role: primary, percent: 33%}}]
  rules:
    # Without leases, one_writer has nothing to judge.
    valkey:
      rules: valkey-9.2
      expect: [{state: covered, by: end}, {event: fail-set, about: live, never: true}]
    gossamer: {rules: gossamer}
# With T = 5 s, 2000 Valkey nodes need two minutes to form heartbeat waves, so a fault at 10 s is too early.
exclude:
  - {nodes: 2000, loss: t5_kill_1, rules: valkey}
  - {nodes: 2000, loss: t5_kill_10, rules: valkey}
  - {nodes: 2000, loss: t5_kill_33, rules: valkey}
  - {nodes: 2000, loss: t5_host_1, rules: valkey}
  - {nodes: 2000, loss: t5_host_10, rules: valkey}
  - {nodes: 2000, loss: t5_host_33, rules: valkey}
cpu: {preset: redis-7, scale: 0.09, memory_scale: 0.8}
disk: {fsync: 500us}
network:
  latency: {p50: 300us, p99: 2ms, p99.9: 15ms, max: 50ms}
cluster:
  replicas_per_shard: 1
  config:
    cluster-require-full-coverage: false
    cluster-allow-reads-when-down: true
duration: 200s
expect:
  - {state: covered, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: one_writer}
