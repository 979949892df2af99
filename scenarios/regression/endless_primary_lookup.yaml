# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes with latencies of up to 1s form one shard. As in circle_of_siblings.yaml, stale
# heartbeats make two replicas follow each other, and a third follows one of them.
#
# Valkey's clusterNodeGetPrimary() follows replicaof pointers, and detects only a cycle that includes
# the node where it began. A node that looks up the third replica therefore loops forever. The model
# shows only the cycle; the loop needs --binary.
#
# Fails with: empty-claim-believed
# Binaries violate: no_hang
version: 1
name: endless_primary_lookup
about: Replicas form no cycle in which a lookup of their primary never ends.
seed: 72
cluster:
  shards: 1
  replicas_per_shard: 11
  start: meet
  config: {cluster-node-timeout: 5s}
network: {latency: [100us, 1s]}
duration: 30s
expect:
  - {state: converged, by: end}
  - {invariant: all}
