# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# What a run costs the simulator itself, by the size of the cluster: 10 calm seconds, then a tenth of
# the primaries is killed and replaced. It is as short as the rules `gossamer` allow.
#
#   tools/dev bench cost-curve
version: 1
name: cost_curve
about: A calm stretch and a storm, from 100 to 10,000 nodes.
seed: 1
matrix:
  nodes:
    100: {cluster: {shards: 50}}
    200: {cluster: {shards: 100}}
    500: {cluster: {shards: 250}}
    1000: {cluster: {shards: 500}}
    2000: {cluster: {shards: 1000}}
    5000: {cluster: {shards: 2500}}
    10000: {cluster: {shards: 5000}}
network:
  latency: {p50: 300us, p99: 2ms}
cluster:
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 27s
timeline:
  - {at: 10s, fault: kill, target: {role: primary, percent: 10%}}
expect:
  - {state: covered, by: end}
  - {event: fail-set, about: live, never: true}
