# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The primary's kernel keeps its connections open, so clients without a timeout wait for it although
# it has been replaced. The run fails. With `timeout: 1s` it passes.
version: 2
name: frozen_primary
about: A primary freezes, and its clients hang after the failover.
sentinel: {replicas: 2, quorum: 2, config: {down-after-milliseconds: 5000, failover-timeout: 10000}}
workload: {clients: 2, rate: 50, keys: 100, timeout: 0s}
duration: 35s
timeline:
  - {at: 5s, fault: pause, target: {role: primary}}
expect:
  - {metric: client-unrecovered, max: 0}
