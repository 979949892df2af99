# What happened to node 0:
#      5.000  action 0: wait of it and 1 more
#      5.000  fault 1: host-loss of it and 1 more
#      7.067  node 2 resets a silent link to it; 3 more resets until 7.166 s
#      8.067  node 2 suspects it (PFAIL): no answer for 2.100 s; 2 more suspect it until 8.114 s
#      8.114  with node 1 a majority of the voting primaries suspects it: 2 of them
#      8.114  node 1 marks it FAIL: 1 report of voting primaries and its own suspicion, 2 are a
#               majority
#      8.114  node 2 is told of the FAIL by node 1; 2 more are told until 8.114 s
#      9.000  node 1 forgets it; 3 more forget it until 9.000 s
#     13.000  it starts again
#     13.000  action 7: restart of it and 1 more
#     15.099  it suspects node 4; 3 more suspicions until 15.099 s
#   at 41.000 s of 5 other live nodes 0 hold PFAIL on it and 0 FAIL; it is a primary with 5461 slots,
#     cluster_state fail
#   Failovers that did not happen, and why:
#     The primary node 0 was down from 5.000 s to 13.000 s and came back before it was replaced. The
#       obstacle at 9.000 s: none of its replicas is available (node 3 is down).
#     The primary node 1 is running, but was suspected (PFAIL) from 15.099 s on and has not been
#       replaced. The obstacle at 40.000 s: it is not marked FAIL yet: 0 of 2 voting primaries suspect
#       it, 2 needed.
#     The primary node 2 is running, but was suspected (PFAIL) from 15.099 s on and has not been
#       replaced. The obstacle at 40.000 s: it is not marked FAIL yet: 0 of 2 voting primaries suspect
#       it, 2 needed.
version: 1
name: fuzz_1000620
about: 'linearizable: a command has missed what a client had seen; `GET {3560}:text` on node 0 at 36.161 s found "v4.............................................................." in {3560}:text, but `SET {3560}:text v49 NX` on node 2 at 35.358 s left "v46v47v48"'
seed: 1000620
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-allow-reads-when-down: true, cluster-node-timeout: 2s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, persistence: aof-always, server: {sync-replication: yes, sync-witnesses: 1}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 41s
timeline:
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 3]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, fault: host-loss, target: {node: [0, 3]}}
  - {at: 5s, procedure: ops, delay: 4s, action: wait, target: {node: [1-2, 4-5]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [1-2, 4-5]}, to: {node: 0}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [1-2, 4-5]}, to: {node: 3}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {role: primary, shard: 2}, command: CLUSTER ADDSLOTSRANGE 0 5460, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [1-2, 4-5]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 3s, action: restart, target: {node: [0, 3]}}
expect:
  - {invariant: linearizable}
