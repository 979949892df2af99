# Node 6 is elected in its primary's unannounced epoch, and node 5 in the next one. Ending the collision must not put node 6 ahead.
version: 1
name: collision_overtakes_sibling
seed: 35014173
cluster:
  shards: 3
  replicas_per_shard: 2
  start: meet
  config: {cluster-node-timeout: 3s}
network: {latency: [200us, 40ms]}
disk: {fsync: 200ms}
duration: 143s
timeline:
  - {at: 57s, action: migrate-slots, target: {role: primary, shard: 2, one: true}, to: {role: primary, shard: 1, one: true}, slots: 10923-10932}
  - {at: 57s, for: 4.4s, fault: disk-stall, target: {node: 1}}
expect:
  - {invariant: one_writer}
