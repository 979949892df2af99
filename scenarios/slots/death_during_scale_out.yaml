# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A fourth shard joins three of 2 GB, and a rebalance moves a quarter of each to it, atomically and
# one source after the other, in 10s each. The new primary is killed during the second migration.
# The slots of the first one are its own by then, and its replica takes them over; the others stay
# with their sources. A second rebalance finishes the work.
#
# T = 5s. The replica is elected within 1.5 T + 1s, plus a few cron periods of 100ms.
#
# Fails with: no-introductions
version: 1
name: death_during_scale_out
about: A new primary dies during a rebalance, its replica takes over, and a second rebalance finishes.
seed: 1
rules: valkey-9.1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
network:
  latency: {p50: 300us, p99: 2ms}
replication: {write_rate: 1MB/s}
data: {size_per_shard: 2GB, save_speed: 100MB/s, load_speed: 100MB/s, transfer_speed: 50MB/s}
duration: 200s
timeline:
  - {at: 20s, action: add-node, replicas: 1}
  - {at: 40s, action: rebalance, mode: atomic}
  - {at: 55s, for: 30s, fault: kill, target: {node: 6}}
  - {at: 100s, action: rebalance, mode: atomic}
expect:
  - {state: covered, within: 9s, after: 55s}
  - {metric: failed-operations, min: 1, max: 1}
  - {metric: moved-slots, min: 4096, max: 4096}
  - {state: converged, by: end}
  - {invariant: all}
