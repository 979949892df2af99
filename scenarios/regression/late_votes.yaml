# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Nine nodes. Shard 0 returns from a power loss, and its members hold several elections in a row.
#
# Valkey clears its count of votes when it schedules an election, but takes a new epoch only when it
# starts it. Votes of the previous election that arrive in between count for the next one. Node 4
# thus wins epoch 6 without any vote in it, beside node 0, which has the real votes.
#
# The race is narrow: this seed meets it with Debian's build of Valkey 9.1.2.
#
# Binaries violate: quorum_win
version: 1
name: late_votes
about: The votes of an abandoned election do not count for the next one.
seed: 10227
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false, repl-ping-replica-period: 1s}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-always, server: {repl-disable-tcp-nodelay: yes, repl-diskless-load: swapdb, repl-diskless-sync-delay: 0}, socket_buffer: 64, mixed: {clients: 5, rate: 60, tags: 3}}
duration: 17s
timeline:
  - {at: 5.782s, for: 1.555s, fault: host-loss, target: {shard: 0}}
  - {at: 6s, for: 4s, fault: host-loss, target: {node: 6}}
expect:
  - {invariant: all}
