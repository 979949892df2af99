# What happened to node 1:
#      5.000  action 3: failover on its replica node 5
#      5.003  a manual failover begins for it
#      5.049  node 5 wants to replace it and waits 0.000 s
#      5.049  node 5 asks for votes to replace it, epoch 4
#      5.258  it votes for node 5, epoch 4
#      5.517  node 5 wins its place with 2 votes, epoch 4
#      5.517  node 5 takes its slots over, config epoch 4
#      5.517  fault 2: kill of its replica node 5
#      7.464  it suspects node 4
#      7.464  its cluster_state is fail: no-lease
#      7.649  it marks node 4 FAIL with 1 report; 1 more FAILs that it finds until 7.964 s
#      7.964  it suspects node 0; 1 more suspicions until 8.064 s
#      8.310  it is told by node 8 that node 3 is FAIL
#      9.000  action 4: wait of it and 5 more
#     10.064  the manual failover times out
#     10.064  it cannot rule out that another member of its shard is serving
#     12.064  it suspects node 5
#     12.064  it marks node 5 FAIL with 1 report
#     13.600  it forgets node 0
#     13.600  action 5: forget of it and 5 more
#     13.600  it forgets node 3
#     13.600  action 6: forget of it and 5 more
#     13.600  it forgets node 4
#     13.600  action 7: forget of it and 5 more
#     13.600  action 8: command of it and 1 more
#     13.601  it clears the FAIL flag of node 5
#     13.601  it follows node 5 from now on
#     13.802  its cluster_state is ok
#     13.818  node 8 sees it as a replica of node 5; 6 more see the change until 14.029 s
#     14.033  it loses 5461 slots with keys
#   at 44.000 s of 5 other live nodes 0 hold PFAIL on it and 0 FAIL; it is a replica of node 5,
#     cluster_state ok
#   Failovers that did not happen, and why:
#     The primary node 5 was down from 5.517 s to 13.517 s and came back before it was replaced. The
#       obstacle at 13.000 s: it has no replica.
version: 1
name: fuzz_800985
about: 'durable_claim: node 1 accepts writes for slots that are not in its nodes.conf; slots: 5461'
seed: 800988
cpu: {preset: redis-7, scale: 2, cores_per_machine: 2, nodes_per_machine: 8}
cluster:
  shards: 3
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s}
network: {latency: [200us, 40ms]}
disk: {fsync: 200ms}
replication: {lag: 200ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 44s
timeline:
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3-4]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, fault: host-loss, target: {node: [0, 3-4]}}
  - {at: [5s, 9s], during: ops, when: slots-changed, for: 8s, fault: kill, target: {node: 5}}
  - {at: 5s, during: ops, action: failover, target: {role: replica, shard: 1, one: true}}
  - {at: 5s, procedure: ops, delay: 4s, action: wait, target: {node: [1-2, 5-8]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [1-2, 5-8]}, to: {node: 0}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [1-2, 5-8]}, to: {node: 3}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [1-2, 5-8]}, to: {node: 4}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {role: primary, shard: 1}, command: CLUSTER ADDSLOTSRANGE 0 5460, until: accepted, timeout: 26s}
expect:
  - {invariant: durable_claim}
