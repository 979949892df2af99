# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A lost shard is forgotten while a member is down, and another primary takes its slots. The member
# returns and gossips about the lost node, which then boots with the higher epoch.
#
# Fails with: forgotten-node-returns
version: 1
name: member_misses_forget
about: A member that has missed a FORGET does not bring a lost primary back.
cluster:
  shards: 5
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s, cluster-blacklist-ttl: 3s, cluster-require-full-coverage: false}
duration: 30s
timeline:
  - {at: 2s, fault: kill, target: {node: 4}, for: 14s}
  - {at: 2s, fault: kill, target: {node: 3}, for: 10s}
  - {at: 4s, action: forget, target: {node: 0-2}, to: {node: 4}}
  - {at: 5s, action: command, target: {node: 0}, command: CLUSTER ADDSLOTSRANGE 13107 16383}
workload: {clients: 1, rate: 20, keys: 30, persistence: aof-always}
expect:
  - {event: slots-lost, never: true}
  - {invariant: all}
