# Every machine loses power at once. With appendfsync always, as the manual recommends, each node can
# prove that its files are complete, so no shard needs an operator.
version: 1
name: sync_power_cut
about: With appendfsync always, a cluster recovers from a power cut by itself.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
workload:
  clients: 4
  rate: 50
  keys: 30
  reads: 30%
  persistence: aof-always
  server: {sync-replication: "yes"}
duration: 50s
timeline:
  - {at: 30s, for: 10s, fault: host-loss, target: {all: true}}
expect:
  - {metric: client-lost-writes, max: 0}
  - {metric: client-unrecovered, max: 0}
  - {invariant: all}
