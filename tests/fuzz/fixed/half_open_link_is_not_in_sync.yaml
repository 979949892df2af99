# A replica that has not yet learned of its primary's restart is not in sync with it.
version: 1
name: half_open_link_is_not_in_sync
seed: 38015718
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b, c]
  config: {cluster-node-timeout: 5s}
  nodes:
    - {target: {node: 0-4}, rules: valkey-9.0}
replication: {write_rate: 100kB/s}
duration: 238s
timeline:
  - {at: 117s, for: 10s, fault: partition, target: {all: true}, shape: isolate}
  - {at: 117s, for: 1s, fault: kill, target: {zone: a}}
expect:
  - {invariant: lost_writes}
