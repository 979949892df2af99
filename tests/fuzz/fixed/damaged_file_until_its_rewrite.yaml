# What happened to node 0:
#      0.200  fault 0: file-damage of it
#      4.000  fault 1: host-loss of it
#      4.610  node 4 resets a silent link to it; 3 more resets until 4.813 s
#      5.110  node 4 suspects it (PFAIL): no answer for 1.100 s; 4 more suspect it until 5.313 s
#      5.313  with node 2 a majority of the voting primaries suspects it: 2 of them
#      5.313  node 2 marks it FAIL: 1 report of voting primaries and its own suspicion, 2 are a
#               majority; 1 more find the majority by themselves until 5.313 s
#      5.313  node 1 is told of the FAIL by node 2
#      5.313  node 3 wants to replace it and waits 0.000 s
#      5.313  node 3 asks for votes to replace it, epoch 4
#      5.313  node 4 is told of the FAIL by node 2; 1 more are told until 5.313 s
#      5.316  node 3 wins its place with 2 votes, epoch 4
#      5.316  node 3 takes its slots over, config epoch 4
#      5.452  node 3 resets a silent link to it; 3 more resets until 5.886 s
#      6.000  appendonlydir/appendonly.aof.1.incr.aof has bit 2 flipped at offset 697 of 725
#      6.000  it starts again
#      6.000  fault 1 ends: the host-loss that began at 4.000 s
#      6.000  it checks whether a replica has newer data
#      6.001  it follows node 3 from now on
#      6.001  its cluster_state is ok
#      6.002  node 1 sees it as a replica of node 3; 4 more see the change until 6.002 s
#      6.013  node 2 resets a silent link to it
#      6.114  node 2 takes FAIL back; 4 more take it back until 6.987 s
#   at 13.000 s of 5 other live nodes 0 hold PFAIL on it and 0 FAIL; it is a replica of node 3,
#     cluster_state ok
version: 1
name: damaged_file_until_its_rewrite
about: 'restored_data: after a crash, the append-only file of node 0 differs from node 0 at offset 670; {3560}:queue is nothing instead of list [v12, v11]'
seed: 352
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 30, reads: 30%, persistence: aof-everysec, server: {aof-use-rdb-preamble: no}, mixed: {clients: 1, rate: 5, tags: 1, commands: lists}}
duration: 13s
timeline:
  - {at: 200ms, fault: file-damage, target: {node: 0}, file: aof, damage: flip-bit}
  - {at: 4s, for: 2s, fault: host-loss, target: {node: 0}}
expect:
  - {invariant: restored_data}
