# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The plain case. It needs valkey-server or redis-server in the PATH, or --binary.
version: 2
name: failover
about: A primary is killed, and the Sentinels promote a replica.
sentinel: {replicas: 2, quorum: 2, config: {down-after-milliseconds: 5000, failover-timeout: 10000}}
workload: {clients: 2, rate: 50, keys: 100}
duration: 30s
timeline:
  - {at: 5s, for: 15s, fault: kill, target: {role: primary}}
expect:
  - {metric: write-downtime, max: 9s}
