# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards. A primary's machine is lost. Its replica notices the missing lease
# request and asks all nodes to ping it.
#
# T = 15s. Requests come every 1.5s and are overdue 0.5s later; with three crons 17.3s.
#
# Fails with: no-alarm
version: 1
name: lost_machine
about: A replica notices its primary's lost machine within two seconds.
seed: 1
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 80s
timeline:
  - {at: 40s, fault: host-loss, target: {node: 0}}
expect:
  - {state: ok, within: 17.3s, after: 40s}
  - {invariant: all}
