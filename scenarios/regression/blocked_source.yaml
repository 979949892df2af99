# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The target of a migration is paused, so the source blocks in MIGRATE for a minute, stops answering
# on the bus and is replaced. It still owns its slots in its own view, but it serves no clients.
#
# Fails with: promotion-keeps-id
version: 1
name: blocked_source
about: A primary that is blocked in MIGRATE is replaced, and does not count as a second owner.
seed: 1922
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-allow-reads-when-down: true, cluster-blacklist-ttl: 5s, cluster-election-delay: 50ms, cluster-node-timeout: 2s}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, value_size: 20000, server: {auto-aof-rewrite-min-size: 4kb, data-plane-stall-timeout: 500, maxmemory: 4kb, repl-backlog-size: 16kb}, mixed: {clients: 4, rate: 60, tags: 1, commands: [strings, lists, sets, sorted-sets, streams]}}
duration: 35s
timeline:
  - {at: 7.9s, action: failover, target: {role: replica, one: true}, mode: force}
  - {at: 10.14s, for: 180ms, fault: pause, target: {zone: c}}
  - {at: 13.595s, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 2}, slots: 0}
  - {at: 13.6s, for: 8.2s, fault: pause, target: {count: 4}}
  - {at: 16.26s, for: 2.8s, fault: clock-skew, target: {shard: 1}, offset: 1h}
  - {at: 19.62s, for: 2.36s, fault: clock-skew, target: {node: 3}, offset: 30s}
  - {at: 21.66s, action: failover, target: {role: replica, one: true}}
  - {at: 22.142s, action: migrate-slots, target: {role: primary, shard: 0}, to: {role: primary, shard: 1}, slots: 0}
  - {at: 22.15s, for: 2.09s, fault: blackhole, between: [{zone: a}, {zone: [b, c]}], direction: to}
  - {at: 22.73s, for: 2.56s, fault: clock-skew, target: {zone: c}, offset: 30s}
  - {at: 23.784s, for: 123ms, fault: stall, target: {node: 4}, mode: bus}
expect:
  - {invariant: all}
