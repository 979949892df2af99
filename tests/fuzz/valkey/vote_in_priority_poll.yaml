# Six nodes. Voter 1 gets a request for its vote between several slow commands.
#
# Valkey saves a vote at the end of the turn of its event loop, and relies on the link being written only
# in the next turn. Since 9.2, it polls the cluster bus again within a turn that has taken 2 ms, so the
# vote leaves first. After a crash at that moment, the voter could vote again in the same epoch.
#
# With priority-preemptive-poll-interval-us 0, the vote is saved first.
#
# Binaries violate: durable_vote
version: 1
name: vote_in_priority_poll
about: A vote waits for the disk, even if a slow command runs in the same turn of the event loop.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 1, keys: 3}
duration: 2s
timeline:
  - {at: 1.000s, action: command, target: {node: 1}, command: DEBUG SLEEP 0.02}
  - {at: 1.001s, action: command, target: {node: 1}, command: DEBUG SLEEP 0.02}
  - {at: 1.002s, action: command, target: {node: 1}, command: DEBUG SLEEP 0.02}
  - {at: 1.003s, action: command, target: {node: 1}, command: DEBUG SLEEP 0.02}
  - {at: 1.004s, action: command, target: {node: 1}, command: DEBUG SLEEP 0.02}
  - {at: 1.005s, action: command, target: {node: 1}, command: DEBUG SLEEP 0.02}
  - {at: 1.03s, action: failover, mode: force, target: {node: 3}}
expect:
  - {invariant: all}
