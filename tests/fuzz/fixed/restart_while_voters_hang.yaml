# The kernel of a paused voter accepts connections, which must not look as if the voter had
# forgotten the node that restarts.
version: 1
name: restart_while_voters_hang
about: A shard that needs no witness serves after a restart while the only other primary hangs.
cluster:
  shards: 2
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
workload: {clients: 2, rate: 10, keys: 10, timeout: 200ms, persistence: aof-always, server: {sync-replication: yes}}
duration: 32s
timeline:
  - {at: 3s, fault: pause, target: {node: 1}}
  - {at: 5s, action: restart, target: {node: 0}}
expect:
  - {invariant: sync_progress}
  - {invariant: kept_writes}
