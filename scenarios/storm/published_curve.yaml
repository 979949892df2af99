# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# 1000 primaries and 1000 replicas as in the published test of Valkey 9.0: node timeout 15 s, no full
# coverage required, reads allowed when down, SIGKILL of 0.1, 10, 25, 33 and 49.9 % of the primaries.
# Published, in seconds from the first PFAIL anywhere until all slots are covered: 9, 11, 14, 24, 52.
#
#   gossamer-sim sweep scenarios/storm/published_curve.yaml --jobs 2 --out curve.jsonl
#
# CPU costs determine how long hundreds of consecutive elections take. Each needs a broadcast, and a
# save and an fsync on every voter, and colliding elections are repeated. `costs` starts from
# `redis-7`, which was measured over loopback on a small virtual machine, whereas the published
# machines were larger and had real networks. The documented figures use `reference`: 9 % of the CPU
# costs, 80 % of the measured cost of scanning failure reports, an fsync of 0.5 ms, and a latency
# tail. It was fitted to the published figures, because the costs of those machines are unknown. The
# other sets isolate one factor each: `free` and `none` the duration of a vote, `burst` and
# `baseline` the send bandwidth, `caches` the scans, `no_tail` the latency tail, and `percent_15`
# and `percent_100` the CPU costs. The time of the kill is random within one ping interval.
version: 1
name: published_curve
about: The published recovery times of 2000 nodes, and how CPU and fsync costs affect them.
seeds: 1..30
rules: valkey-9.0
matrix:
  costs:
    reference:
      cpu: {preset: redis-7, scale: 0.09, memory_scale: 0.8}
      disk: {fsync: 500us}
      network: {latency: {p50: 300us, p99: 2ms, p99.9: 15ms, max: 50ms}}
    caches:
      cpu: {preset: redis-7, scale: 0.1, memory_scale: 0.15}
      disk: {fsync: 500us}
      network: {latency: {p50: 300us, p99: 2ms, p99.9: 15ms, max: 50ms}}
    no_tail: {cpu: {preset: redis-7, scale: 0.1, memory_scale: 0.75}, disk: {fsync: 500us}}
    burst:
      cpu: {preset: redis-7, scale: 0.09, memory_scale: 0.8}
      disk: {fsync: 500us}
      network: {latency: {p50: 300us, p99: 2ms, p99.9: 15ms, max: 50ms}, bandwidth: 15Gbit}
    baseline:
      cpu: {preset: redis-7, scale: 0.09, memory_scale: 0.8}
      disk: {fsync: 500us}
      network: {latency: {p50: 300us, p99: 2ms, p99.9: 15ms, max: 50ms}, bandwidth: 3750Mbit}
    free: {cpu: none, disk: {fsync: 0ms}}
    none: {cpu: none, disk: {fsync: 1ms}}
    percent_15: {cpu: {preset: redis-7, scale: 0.15}, disk: {fsync: 1ms}}
    percent_100: {cpu: {preset: redis-7}, disk: {fsync: 1ms}}
  victims:
    1:
      duration: 66s
      timeline: [{at: [31s, 38.5s], fault: kill, target: {role: primary, count: 1}}]
    100:
      duration: 75s
      timeline: [{at: [31s, 38.5s], fault: kill, target: {role: primary, count: 100}}]
    250:
      duration: 80s
      timeline: [{at: [31s, 38.5s], fault: kill, target: {role: primary, count: 250}}]
    330:
      duration: 88s
      timeline: [{at: [31s, 38.5s], fault: kill, target: {role: primary, count: 330}}]
    499:
      duration: 140s
      timeline: [{at: [31s, 38.5s], fault: kill, target: {role: primary, count: 499}}]
cluster:
  shards: 1000
  replicas_per_shard: 1
  config:
    cluster-node-timeout: 15s
    cluster-require-full-coverage: false
    cluster-allow-reads-when-down: true
network:
  latency: {p50: 300us, p99: 2ms}
expect:
  - {state: covered, by: end}
  - {invariant: vote_once}
  - {invariant: quorum_win}
  - {invariant: durable_vote}
