# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Forty-eight nodes. A primary gets a slot and a new epoch while its replica cannot hear it, and dies.
# Voters refuse the replica and tell it of that epoch.
#
# T = 10s. The UPDATE does not end the FAIL, and the replica asks again at once: 1.8 T in all.
#
# Fails with: V-2178
version: 1
name: update_of_the_dead
about: A candidate retries immediately when it learns its dead primary's last epoch.
seed: 1
cluster:
  shards: 24
  replicas_per_shard: 1
  config: {cluster-node-timeout: 10s}
duration: 90s
timeline:
  - {at: 40s, for: 20s, fault: partition, between: [{node: 15}, {node: 39}]}
  - {at: 40.2s, action: migrate-slots, target: {node: 16}, to: {node: 15}, slots: 10923}
  - {at: 48s, fault: host-loss, target: {node: 15}}
expect:
  - {state: ok, within: 18s, after: 48s}
  - {invariant: all}
