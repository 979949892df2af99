# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes with latencies of up to 300 ms form a cluster. Some miss another node's slot
# assignment, or receive its last message as a primary after its first as a replica. Gossip
# refreshes pong times so often that no ping is ever due.
#
# T = 15s. After T / 2, a node pings one primary without slots per second. Valkey and Redis wait for
# a random ping to that node, which takes minutes with 200 nodes.
#
# On a real kernel with Valkey 9.1.2, 30 nodes, cluster-message-gossip-perc 100: all nodes were ok
# only 77 s after CLUSTER ADDSLOTSRANGE.
#
# Fails with: empty-claim-believed
version: 1
name: missed_news
about: Nodes fetch the slot and role changes that they missed while the cluster formed.
seed: 1
cluster:
  shards: 10
  replicas_per_shard: 2
  start: meet
  config: {cluster-node-timeout: 15s, cluster-message-gossip-perc: 100}
network: {latency: [100us, 300ms]}
duration: 70s
expect:
  - {state: converged, by: 25s}
  - {invariant: all}
