# What happened to node 3:
#     49.000  fault 0: partition of its primary node 0
#     61.022  it is told by node 1 that node 0 is FAIL
#     61.022  its cluster_state is fail: not-full-coverage
#     61.022  it wants to replace node 0 and waits 0.000 s
#     61.022  it asks for votes, epoch 4
#     61.022  fault 1: partition of its primary node 0
#     61.024  node 1 votes for it; 1 more vote for it until 61.024 s
#     61.025  it has the vote of node 1; 1 more votes until 61.025 s
#     61.025  it does not fail over yet: it is waiting for votes
#     61.025  it wins with 2 votes of 2 that are needed, epoch 4
#     61.025  it is a primary now, config epoch 4
#     61.025  fault 2: kill of it
#     62.025  it starts again
#     62.025  fault 2 ends: the kill that began at 61.025 s
#     62.025  it checks whether a replica has newer data
#     62.026  node 1 sees it as a primary; 3 more see the change until 62.026 s
#     62.026  node 1 sees 5461 slots move to it; 3 more see slots move to it until 62.026 s
#     64.124  it has finished checking its data
#     64.124  its cluster_state is ok
#     66.377  node 0 resets a silent link to it
#     67.026  node 0 sees it as a primary
#     67.026  node 0 sees 5461 slots move to it
#     67.026  node 0 follows it from now on
#     67.026  it clears the FAIL flag of node 0
#   at 246.000 s of 5 other live nodes 0 hold PFAIL on it and 0 FAIL; it is a primary with 5461 slots,
#     cluster_state ok
#   Failovers that did not happen, and why:
#     The primary node 3 was down from 61.025 s to 62.025 s. It was back before the node timeout of
#       10.000 s had passed, so no node marked it FAIL.
version: 1
name: fuzz_247
about: 'one_writer: node 3 serves 5461 slots for which node 0, which it replaced, still accepts writes'
seed: 249
rules: {base: gossamer, bugs: successor-forgets-wait}
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 10s}
duration: 246s
timeline:
  - {at: 49s, for: 20s, fault: partition, between: [{node: 0}, {node: 1-2}]}
  - {at: [49s, 79s], when: election-started, for: 6s, fault: partition, target: {node: 0}}
  - {at: [49s, 79s], when: promoted, for: 1s, fault: kill, target: {triggered: true}}
expect:
  - {invariant: one_writer}
