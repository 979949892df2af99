version: 1
name: copy_of_replica_cannot_be_read
about: A restarted primary that cannot read the snapshot of its replica exits, and its files have that snapshot.
seed: 7
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s, cluster-replica-no-failover: true}
replication: {lag: 200ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, persistence: aof-no, mixed: {clients: 1, rate: 1, tags: 2, commands: strings}}
duration: 23s
timeline:
  - {at: 13s, for: 1s, fault: host-loss, target: {role: primary}}
  - {at: 15s, for: 1.4s, fault: disk-error, target: {role: primary}, probability: 5%, mode: read}
expect:
  - {invariant: restored_data}
