# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in three shards. A primary dies, and both voters that are left are needed to replace it.
# About when they are asked, the connections between the candidate and one of them are reset. A vote
# that finds no connection must not cost the whole round: the next one is 4 T = 20s away.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T = 8.5s, the election takes 2 D, a new connection a tick
# of 0.1s, plus 0.5s for votes and cron ticks: 9.5s. With three voters the reports may take T/2
# more: 11s.
#
# Fails with: vote-needs-link
version: 1
name: lost_vote
about: A vote is not lost when there is no outbound link to the candidate.
seed: 2
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
duration: 120s
timeline:
  - {at: 60s, fault: kill, target: {node: 0}}
  - {at: [65s, 65.3s], fault: reset-connection, between: [{node: 3}, {node: 1}]}
expect:
  - {event: election-won, min: 1, max: 1}
  - {state: covered, within: 11s, after: 60s}
  - {state: converged, by: end}
  - {invariant: all}
