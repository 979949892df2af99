version: 1
name: import_lost_with_host
about: 'progress: slots have no owner; no node claims them; node 0, node 1 and node 2 are a connected majority of the primaries, and nothing has changed since 19.700 s'
seed: 32002187
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
disk: {fsync: 200ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%}
duration: 95s
timeline:
  - {at: 18s, action: migrate-slots, target: {role: primary, shard: 0, one: true}, to: {role: primary, shard: 1, one: true}, slots: 0-9}
  - {at: 18.7s, for: 1s, fault: host-loss, target: {role: primary, one: true}}
expect:
  - {invariant: progress}
