# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Node 3 has replaced a lost machine, which is still listed, and restarts later.
#
# T = 15s. nodes.conf shows no open succession, so it serves 2s after its start.
#
# Fails with: restart-reopens-succession
version: 1
name: successor_restart_waits
about: A successor does not wait for its lost predecessor again at each restart.
cluster: {shards: 3, replicas_per_shard: 1}
replication: {write_rate: 100KB/s}
duration: 180s
timeline:
  - {at: 30s, fault: host-loss, target: {node: 0}}
  - {at: 120s, for: 1s, fault: shutdown, target: {node: 3}}
expect:
  - {state: served, within: 5s, after: 121s}
  - {invariant: all}
