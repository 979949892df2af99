# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes, whose links take up to 300 ms, are made into a cluster. Some miss that another got
# slots, or hear its last word as a primary after its first as a replica. Gossip vouches for everybody
# so often that no ping is due.
#
# T = 15s. After T / 2 a node asks one primary without slots each second. The releases wait until a
# random ping goes there, which takes minutes with 200 nodes.
#
# Fails with: empty-claim-believed
version: 1
name: missed_news
about: Nodes ask for the news that they have missed while they met.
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
