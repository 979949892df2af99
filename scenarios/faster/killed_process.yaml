# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Thirty nodes in fifteen shards. A primary is killed. Its kernel closes its connections and refuses
# new ones, so every node starts the timeout on its next cron tick.
#
# T = 15s, plus three cron ticks.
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
