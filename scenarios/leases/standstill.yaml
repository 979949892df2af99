# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# As candidate_lost.yaml, but a voter is lost together with the candidate. The two could be serving
# behind a partition, so node 0 stays fenced and reports a standstill.
#
# T = 5s. After the operator's command it votes again, and node 2 is replaced, although the validity
# of its replica's data would have ended long before. The election is repeated within 2 T.
#
# Fails with: votes-expire
version: 1
name: standstill
about: A candidate and a voter are lost together, and TAKEOVER on the primary ends the standstill.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 5s, cluster-require-full-coverage: false}}
disk: {fsync: 200ms}
duration: 280s
timeline:
  - {at: 20s, action: failover, target: {node: 3}}
  - {at: 20.3s, fault: host-loss, target: {node: [2, 3]}}
  - {at: 200s, action: failover, mode: takeover, target: {node: 0}}
expect:
  - {event: standstill, min: 1, max: 1}
  - {state: served, within: 11s, after: 200s}
  - {state: served, by: end}
  - {invariant: all}
