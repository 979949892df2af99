# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six nodes. The open connections between replica 4 and voter 2 carry nothing any more. The voter
# opens a new one, on which the replica hears it all the time. Then the replica's primary dies.
#
# T = 5s. A link whose ping is unanswered for T is replaced, even if the inbound link works. Valkey
# and Redis keep it until the kernel gives up, and lose the vote requests that they send on it.
#
# On a real kernel with Valkey 9.1.2, 6 nodes, T = 5 s, a firewall, cluster-ping-interval 500 on the
# voter: in 3 of 3 runs, the first election was lost and the failover took 27 s.
#
# Fails with: silent-links-stay
version: 1
name: stuck_link
about: A dead outbound link is replaced even though the inbound link works.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
  nodes:
    - {target: {node: 2}, config: {cluster-ping-interval: 500ms}}
duration: 140s
timeline:
  - {at: 20s, for: 60s, fault: blackhole, between: [{node: 4}, {node: 2}]}
  - {at: 35s, fault: kill, target: {node: 1}}
expect:
  - {state: covered, within: 7s, after: 35s}
  - {state: ok, by: end}
  - {invariant: all}
