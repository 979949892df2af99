# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes in thirty shards, with 5 % packet loss on every link. Lost packets are retransmitted
# after 200ms, then 400ms, and so on. Heartbeats are sometimes seconds late, but no node is silent
# for T = 5s. A primary that really dies is detected almost as quickly as on a good network.
#
# T = 5s, D = 167ms. FAIL comes within 1.7 T = 8.5s, and 0.2s for what had to be sent again. The
# election takes 2 D, request and votes may be late by 0.6s, plus 0.5s for cron ticks: 10.1s.
#
# Fails with: no-due-pings
version: 1
name: lossy
about: With 5 % packet loss everywhere, only the primary that dies is replaced.
seed: 1
cluster:
  shards: 30
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s}
network:
  latency: {p50: 300us, p99: 2ms}
  loss: 5%
duration: 150s
timeline:
  - {at: 60s, fault: kill, target: {node: 0}}
expect:
  - {metric: fail.max, max: 8.7s}
  - {state: covered, within: 10.1s, after: 60s}
  - {event: election-won, min: 1, max: 1}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
