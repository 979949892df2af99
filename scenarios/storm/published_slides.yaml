# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# According to conference slides, a cluster with T = 15 s recovers about 20 s after 10 % of its 1998
# nodes are killed. published_curve.yaml explains the `reference` costs. With `free`, CPU work and
# fsyncs take no time.
#
#   gossamer-sim sweep scenarios/storm/published_slides.yaml --jobs 2
version: 1
name: published_slides
about: The recovery time that slides give for 10 % of 1998 nodes.
seeds: 1..4
rules: valkey-9.0
matrix:
  costs:
    reference:
      cpu: {preset: redis-7, scale: 0.09, memory_scale: 0.8}
      disk: {fsync: 500us}
      network: {latency: {p50: 300us, p99: 2ms, p99.9: 15ms, max: 50ms}}
    free: {cpu: none, disk: {fsync: 0ms}}
cluster:
  shards: 666
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 75s
timeline:
  - {at: [31s, 38.5s], fault: kill, target: {percent: 10%, of: nodes, keep_one_per_shard: true}}
expect:
  - {state: covered, by: end}
