# A paused primary runs CONFIG SET while it learns of its successor. Although it has no slots then, its shard is not new.
version: 1
name: directive_after_replacement
seed: 5751
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
workload: {clients: 2, rate: 30, keys: 30, persistence: aof-everysec}
duration: 40s
timeline:
  - {at: 10s, for: 5s, fault: pause, target: {node: 0}}
  - {at: 10s, action: command, target: {node: 0}, command: CONFIG SET sync-replication yes}
expect:
  - {invariant: all}
  - {metric: client-lost-writes, max: 0}
