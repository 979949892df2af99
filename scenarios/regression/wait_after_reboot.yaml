# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The machine of node 4 restarts while the cluster is down, so nothing is written meanwhile. Its
# primary gets no FIN, and still has the old connection when the replica connects again. Both have
# acknowledged the clients' last writes, but WAIT must count the replica once.
#
# Fails with: wait-counts-twice
version: 1
name: wait_after_reboot
about: WAIT does not count the old connection of a replica whose machine has restarted.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, mixed: {clients: 3, rate: 100, tags: 3, commands: wait}}
duration: 23s
timeline:
  - {at: 7s, for: 9s, fault: shutdown, target: {shard: 0}}
  - {at: 11s, for: 2s, fault: host-loss, target: {node: 4}}
expect:
  - {invariant: all}
