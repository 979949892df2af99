# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten nodes in five shards; FAIL needs three voters. Primaries 1 and 2 cannot reach primary 0 for a
# while and report it. Both die before they can withdraw their reports. A minute later, primary 3
# briefly loses contact with primary 0. The two old reports and its own suspicion would make three,
# but a report expires after 2 T.
#
# T = 5s, and reports last 10s. They are made from 65s on and not renewed after 76s; the second
# partition is seen as PFAIL from 145s on, when they are at least 59s old.
#
# Fails with: reports-never-expire
version: 1
name: stale_reports
about: Failure reports from nodes that died a minute ago do not count toward a FAIL.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 240s
timeline:
  - {at: 60s, for: 60s, fault: partition, between: [{node: 0}, {node: [1, 2]}]}
  - {at: 76s, fault: kill, target: {node: [1, 2]}}
  - {at: 140s, for: 9s, fault: partition, between: [{node: 0}, {node: 3}]}
expect:
  - {event: pfail-set, min: 3}
  - {metric: primary-victims, min: 2}
  - {event: election-won, min: 2, max: 2}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
