# With slow disks, the late answer to one vote must not count as a refusal in the next election.
version: 1
name: late_vote_ends_next_election
seed: 37002753
cluster:
  shards: 2
  replicas_per_shard: 1
  zones: [a, b]
  config: {cluster-node-timeout: 1s}
network: {latency: [200us, 40ms], between_zones: {latency: 1ms}}
disk: {fsync: 200ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, server: {min-sync-replicas: 1, repl-diskless-sync: no, sync-replication: yes}, mixed: {clients: 1, rate: 5, tags: 1, commands: lists}}
duration: 38s
timeline:
  - {at: 8.3s, for: 5s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
expect:
  - {invariant: sync_progress}
