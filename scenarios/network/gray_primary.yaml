# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve nodes in six shards. One primary has a gray failure: for a minute, its messages are delayed
# by up to three seconds, and every fifth packet is lost. It answers late, which causes a few
# suspicions but no FAIL. To replace such a node, lower T or start a manual failover, as here.
#
# T = 10s. A round trip of up to 6s and a few retransmissions nearly always stay below T, and each
# suspicion ends with the next reply. The manual failover needs four messages of up to 3s each, and
# has a timeout of 15s.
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
