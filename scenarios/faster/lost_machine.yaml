# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards; the machine of a primary is lost. Its replica misses the request for
# a lease and has everybody probe it.
#
# T = 15s. Requests come every 1.5s and are overdue 0.5s later; with three crons 17.3s.
#
# Fails with: no-alarm
version: 1
name: lost_machine
about: A lost machine is missed by its replica within two seconds.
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
