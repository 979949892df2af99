# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes in two zones. For 30 s most packets get lost, for 35 s nothing passes between the zones
# on connections that are open. Then everything is well again.
#
# Nodes open connections meanwhile, say who is FAIL, get no answer, and give them up. Their kernels
# do not: Linux goes on sending what a closed socket still holds, less and less often, for 102 s.
# The other side has a connection over which nothing ever came, so it takes it for a new one and
# believes the FAIL, 51 s late: a healthy node is FAIL, and the cluster is down for up to 2 T.
#
# Fails with: silent-links-stay
version: 1
name: minutes_old_fail
about: What a kernel delivers long after its sender gave up does no harm.
seed: 6
cluster:
  shards: 3
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-node-timeout: 3s}
duration: 86s
timeline:
  - {at: 25s, for: 35s, fault: blackhole, between: [{zone: a}, {zone: b}]}
  - {at: 25s, for: 30s, fault: loss, target: {all: true}, shape: isolate, probability: 80%}
expect:
  - {state: ok, by: end}
  - {invariant: all}
