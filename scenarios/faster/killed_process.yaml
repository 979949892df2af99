# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards; the process of a primary is killed. Its kernel ends its connections
# and refuses new ones, so everybody starts to wait with its next cron.
#
# T = 15s, and three crons.
#
# Fails with: refusal-ignored
version: 1
name: killed_process
about: A killed primary is replaced T after its death.
seed: 1
cluster:
  shards: 15
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
duration: 80s
timeline:
  - {at: 40s, fault: kill, target: {node: 0}}
expect:
  - {state: covered, within: 15.3s, after: 40s}
  - {state: ok, within: 15.3s, after: 40s}
  - {invariant: all}
