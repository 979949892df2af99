# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes in six shards. One primary is gray: for a minute every message from and to it takes
# up to three seconds longer and every fifth packet is lost. It answers late, but it answers: a few
# suspicions, no FAIL. Who wants such a node replaced must lower T, or do it by hand, as here.
#
# T = 10s. Two ways of 3s and a few retransmissions stay below T nearly always; single suspicions
# end with the next answer. The operator's failover needs four messages of up to 3s each with a
# fifth lost, within the 15s that its configuration gives.
#
# Fails with: fail-alone
version: 1
name: gray_primary
about: A slow, lossy primary is not declared dead.
seed: 13
cluster:
  shards: 6
  replicas_per_shard: 1
  config: {cluster-node-timeout: 10s, cluster-manual-failover-timeout: 15s}
duration: 240s
timeline:
  - {at: 60s, for: 60s, fault: delay, target: {node: 0}, latency: [1ms, 3s]}
  - {at: 60s, for: 60s, fault: loss, target: {node: 0}, probability: 20%}
  - {at: 90s, action: failover, target: {node: 6}}
expect:
  - {event: fail-set, never: true}
  - {event: promoted, min: 1, max: 1}
  - {state: converged, by: end}
  - {invariant: all}
