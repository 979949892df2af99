# What happened to node 0:
#      4.000  action 0: wait of it
#      4.000  fault 1: host-loss of it
#      4.713  node 3 resets a silent link to it; 2 more resets until 5.160 s
#      5.213  node 3 suspects it (PFAIL): no answer for 1.100 s; 2 more suspect it until 5.660 s
#      5.660  with node 2 a majority of the voting primaries suspects it: 3 of them
#      5.660  node 2 marks it FAIL: 2 reports of voting primaries and its own suspicion, 3 are a
#               majority
#      5.660  node 1 is told of the FAIL by node 2; 1 more are told until 5.660 s
#      5.913  node 3 resets a silent link to it; 1 more resets until 5.939 s
#      6.000  node 1 forgets it; 2 more forget it until 6.000 s
#      9.200  it starts again
#      9.200  action 6: restart of it
#      9.399  its cluster_state is ok
#     10.299  it suspects node 1; 2 more suspicions until 10.299 s
#   at 32.000 s of 3 other live nodes 0 hold PFAIL on it and 0 FAIL; it is a primary with 4096 slots,
#     cluster_state ok
#   Failovers that did not happen, and why:
#     The primary node 0 was down from 4.000 s to 9.200 s and came back before it was replaced. The
#       obstacle at 6.000 s: it has no replica.
#     The primary node 1 is running, but was suspected (PFAIL) from 10.299 s on and has not been
#       replaced. The obstacle at 31.000 s: it has no replica.
#     The primary node 2 is running, but was suspected (PFAIL) from 10.299 s on and has not been
#       replaced. The obstacle at 31.000 s: it has no replica.
#     The primary node 3 is running, but was suspected (PFAIL) from 10.299 s on and has not been
#       replaced. The obstacle at 31.000 s: it has no replica.
version: 1
name: fuzz_900054
about: 'linearizable: a command has missed what a client had seen; `SET {3560}:text v31............................................................. GET` on node 0 at 26.447 s found "v1.............................................................." in {3560}:text, but `SET {3560}:text v30............................................................. GET` on node 3 at 24.619 s left "v30............................................................."'
seed: 900056
cluster:
  shards: 4
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, persistence: aof-always, server: {sync-replication: yes, sync-witnesses: 1}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 32s
timeline:
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: host-loss, target: {node: 0}}
  - {at: 4s, procedure: ops, delay: 2s, action: wait, target: {node: 1-3}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, action: forget, target: {node: 1-3}, to: {node: 0}, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {role: primary, shard: 3}, command: CLUSTER ADDSLOTSRANGE 0 4095, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 1-3}, until: cluster-ok, timeout: 20s}
  - {at: 4s, procedure: ops, delay: 3s, action: restart, target: {node: 0}}
expect:
  - {invariant: linearizable}
