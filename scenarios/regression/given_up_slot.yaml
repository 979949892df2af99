# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Five primaries. Node 0 gives slot 0 to node 1, and at the same moment receives another slot from
# node 2. Nodes 0 and 1 take the same epoch, and one of them then takes a newer one. Node 1's
# messages are delayed by 800ms, so the others hear from node 0 first. In half of the runs it has
# the newer epoch, but it no longer claims slot 0. The slot is therefore unclaimed, and node 1 gets
# it despite its lower epoch.
#
# T = 5s. The claim is there after 0.8s; with heartbeats it is heard again within T.
#
# Fails with: given-up-slots-kept
version: 1
name: given_up_slot
about: A slot that its owner gave up goes to the next claimant, even with a lower epoch.
seed: 1
cluster:
  shards: 5
  replicas_per_shard: 0
  config: {cluster-node-timeout: 5s}
duration: 120s
timeline:
  - {at: 59s, for: 4s, fault: delay, between: [{node: 1}, {node: [2, 3, 4]}], direction: to, latency: 800ms}
  - {at: 60s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0}
  - {at: 60s, action: migrate-slots, target: {node: 2}, to: {node: 0}, slots: 7000}
expect:
  - {event: epoch-collision, min: 1, max: 1}
  - {state: converged, within: 5s, after: 60s}
  - {state: ok, by: end}
  - {state: converged, by: end}
  - {invariant: all}
