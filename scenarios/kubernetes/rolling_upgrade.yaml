# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A StatefulSet of six pods is upgraded from Valkey 8.1 to 9.1, from the highest ordinal down. A
# preStop hook fails each primary over. The pod saves its 1 GB, is away for 5s, and loads its data
# under a new address. The backlog holds the writes that it has missed, so a partial sync is enough,
# and it is in sync again before its turn to take over comes.
#
# T = 15s. A pod is silent for longer than that, but only while it is a replica.
#
# Fails with: no-demotion
version: 1
name: rolling_upgrade
about: A Kubernetes rolling upgrade with new pod addresses needs no full sync and loses no write.
seed: 1
rules: valkey-8.1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
replication: {write_rate: 1MB/s}
data: {size_per_shard: 1GB, save_speed: 100MB/s, load_speed: 100MB/s, backlog: 64MiB}
duration: 400s
timeline:
  - {at: 60s, action: rolling-restart, target: {all: true}, order: ordinal, down: 5s, address: new, rules: valkey-9.1}
expect:
  - {event: manual-failover-timed-out, never: true}
  - {event: became-replica, min: 3}
  - {metric: full-syncs, max: 0}
  - {metric: lost-writes, max: 0s}
  - {state: served, by: end}
  - {state: converged, by: end}
  - {invariant: all}
