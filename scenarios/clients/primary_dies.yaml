# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# An application with 20 ioredis clients uses six nodes in three shards. A primary is killed, and
# requests for its keys fail until its replica serves them. The replica is only 1ms behind, so at
# most one acknowledged write is lost.
#
# T = 5s. FAIL comes within 1.7 T = 8.5s, and the election takes 2 D + 0.5s = 1.5s. ioredis retries
# 16 times, 100ms apart, so errors start 1.6s late and end when the new primary answers: 10s in
# total, plus 1.6s for requests that began earlier.
#
# Fails with: fail-alone
version: 1
name: primary_dies
about: What an application sees when a primary is killed.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
workload: {library: ioredis, clients: 20, rate: 500}
duration: 90s
timeline:
  - {at: 30s, fault: kill, target: {node: 0}}
expect:
  - {metric: client-error-time, max: 11.6s}
  - {metric: client-waiting, max: 5}
  - {metric: client-lost-writes, max: 1}
  - {state: covered, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
