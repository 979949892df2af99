version: 1
name: voter_migrated_last_slot
about: 'quorum_fail: node 5 declared node 0 FAIL when 1 of 3 primaries had suspected it, not 2'
seed: 13000440
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-allow-replica-migration: false, cluster-node-timeout: 3s}
duration: 200s
timeline:
  - {at: 23.4s, action: config-set, target: {node: 1}, config: {cluster-node-timeout: 15s}}
  - {at: 24s, action: migrate-slots, target: {role: primary, shard: 1, one: true}, to: {role: primary, shard: 0, one: true}, slots: 5461-10922}
  - {at: 24s, fault: kill, target: {node: 0}}
expect:
  - {invariant: quorum_fail}
