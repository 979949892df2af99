# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A lost shard is forgotten, and another primary takes its slots. That primary restarts. When the
# lost machine boots, with the higher epoch, it has to stay out.
#
# Fails with: forgotten-node-returns
version: 1
name: forgotten_primary_boots
about: A forgotten primary that boots does not take its former slots back.
cluster:
  shards: 4
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s, cluster-blacklist-ttl: 3s}
duration: 30s
timeline:
  - {at: 2s, fault: kill, target: {node: 3}, for: 14s}
  - {at: 4s, action: forget, target: {node: 0-2}, to: {node: 3}}
  - {at: 5s, action: command, target: {node: 0}, command: CLUSTER ADDSLOTSRANGE 12288 16383}
  - {at: 8s, action: restart, target: {node: 0}}
workload: {clients: 1, rate: 20, keys: 30, persistence: aof-always}
expect:
  - {event: slots-lost, never: true}
  - {invariant: all}
