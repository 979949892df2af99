# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. Node 3 has replaced a lost machine, which is still listed. A second primary is lost,
# and node 3 restarts before that one is replaced.
#
# T = 15s. Node 3 suspects it T after its own start, and the failover follows.
#
# Fails with: restart-reopens-succession
version: 1
name: restart_during_second_failover
about: A successor restarts while another shard needs its vote and its grant.
cluster: {shards: 3, replicas_per_shard: 1}
replication: {write_rate: 100KB/s}
duration: 300s
timeline:
  - {at: 30s, fault: host-loss, target: {node: 0}}
  - {at: 120s, fault: host-loss, target: {node: 1}}
  - {at: 125s, for: 1s, fault: shutdown, target: {node: 3}}
expect:
  - {state: served, within: 45s, after: 126s}
  - {invariant: all}
