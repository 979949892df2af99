version: 1
name: shutdown_marker_stays
about: 'kept_writes: a crash is taken for a clean shutdown, so a restarted replica with newer data does not take over'
rules: {base: gossamer, bugs: shutdown-marker-stays}
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
workload: {clients: 2, rate: 20, keys: 30, persistence: none, server: {save: 3600 1000000}}
duration: 25s
timeline:
  - {at: 4s, for: 300ms, fault: shutdown, target: {node: 0}}
  - {at: 8s, action: failover, target: {node: 3}}
  - {at: 10s, action: failover, target: {node: 0}}
  - {at: 12s, action: command, target: {node: 3}, command: SAVE}
  - {at: 13s, for: 300ms, fault: kill, target: {node: [0, 3]}}
expect:
  - {invariant: kept_writes}
