version: 1
name: fuzz_1500000023
about: 'linearizable: a command has missed what a client had seen; `INCRBY {3560}:counter 1` on node 2 at 19.005 s found "12" in {3560}:counter, but `MGET {3560}:text {3560}:counter` on node 0 at 11.959 s left "4"'
seed: 1500000024
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
replication: {lag: 200ms}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, min_replicas_to_write: 1, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 24s
timeline:
  - {at: 5s, action: failover, target: {node: 2}}
  - {at: 8s, for: 2s, fault: partition, target: {node: 2}}
  - {at: 10s, for: 5s, fault: partition, between: [{node: 0}, {node: 2}]}
  - {at: 17s, for: 1s, fault: shutdown, target: {node: 0}}
expect:
  - {invariant: linearizable}
