# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A primary proposes to drop its paused replica, and is cut off before that is confirmed. It can
# commit nothing, so after sync-replica-timeout it refuses requests instead of letting them hang.
#
# Fails with: sync-confirm-drop
version: 1
name: cut_off_during_drop
about: A primary whose record stays unconfirmed refuses requests.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 10s}
workload:
  clients: 2
  rate: 50
  keys: 30
  retries: 0
  timeout: 20s
  server: {sync-replication: "yes", sync-replica-timeout: 300}
duration: 25s
timeline:
  - {at: 20s, fault: pause, target: {node: 3}}
  - {at: [20s, 22s], when: copy-dropped, fault: partition, between: [{node: 0}, {node: 1-8}]}
expect:
  - {metric: client-waiting, max: 20}
  - {invariant: all}
