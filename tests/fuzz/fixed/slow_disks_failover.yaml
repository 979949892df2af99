version: 1
name: slow_disks_failover
about: A candidate waits for votes that take as long to save as its request.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 5s}}
disk: {fsync: 4500ms}
duration: 70s
timeline:
  - {at: 30s, fault: kill, target: {node: 0}}
expect:
  - {state: served, within: 22s, after: 30s}
