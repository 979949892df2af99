# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Each primary is a full cache that evicts a key for each new one. A slow BGSAVE keeps copies of
# the keys that change meanwhile. Eviction cannot free those, so they must not count toward
# maxmemory: each eviction would add another copy, until no key is left.
#
# Fails with: snapshot-causes-eviction
version: 1
name: full_cache_saves
about: A full cache keeps its keys during a slow snapshot.
cluster:
  shards: 3
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload:
  clients: 2
  rate: 200
  keys: 600
  value_size: 1000
  server:
    maxmemory: 64kb
    maxmemory-policy: allkeys-lru
    rdbcompression: "no"
    rdb-key-save-delay: 50000
duration: 10s
timeline:
  - {at: 5s, action: command, target: {role: primary}, command: BGSAVE}
expect:
  - {invariant: all}
