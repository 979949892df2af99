# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes, without full coverage. Node 3 has replaced a lost machine. It restarts while all of
# shard 1 is down.
#
# T = 15s. Its succession ended long ago, so it counts itself and needs only the grant of node 2.
#
# Fails with: restart-reopens-succession
version: 1
name: restart_beside_lost_shard
about: A successor restarts while only a bare majority of the shards is up.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-require-full-coverage: false}}
replication: {write_rate: 100KB/s}
duration: 440s
timeline:
  - {at: 30s, fault: host-loss, target: {node: 0}}
  - {at: 90s, for: 300s, fault: kill, target: {shard: 1}}
  - {at: 150s, for: 1s, fault: shutdown, target: {node: 3}}
expect:
  - {state: ok, about: survivors, within: 30s, after: 151s}
  - {invariant: all}
